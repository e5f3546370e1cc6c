import { holesOf } from './request-template.ts';
import type { Requests } from './requests.ts';

type Described = Pick<Requests, 'read' | 'operations' | 'traffic' | 'outside' | 'allowOutsideCalls'>;

/** Whether the description only reads by `{key}`, as that of a key-value store does. */
export function readsOnlyByKey({ read, operations, traffic, outside }: Described): boolean {
  const holes = read === undefined ? [] : holesOf(read);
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
