import { holesOf } from './request-template.ts';
import type { Requests } from './requests.ts';
import { type StoreOperations, storeOperationsIn } from './store-operations.ts';

type Described = Pick<Requests, 'read' | 'operations' | 'traffic' | 'outside' | 'allowOutsideCalls'> & StoreOperations;

/** Whether the description only reads by `{key}` or by the other operations of a store. */
export function readsOnlyByKey(description: Described): boolean {
  const { read, operations, traffic, outside } = description;
  const isOtherStore = storeOperationsIn(description).some((key) => key !== 'slow');
  const holes = read === undefined ? (isOtherStore ? ['key'] : []) : holesOf(read);
  return (operations ?? traffic ?? outside) === undefined && holes.length > 0 && holes.every((name) => name === 'key');
}

/**
 * Whether a system that the run starts is kept from the addresses that its description does not name.
 * By default that holds for every application, and not for the nodes of a key-value store.
 */
export function refusesOutsideCalls(description: Described, hasOtherServices: boolean): boolean {
  if (description.outside !== undefined) return true;
  return !description.allowOutsideCalls && (hasOtherServices || !readsOnlyByKey(description));
}
