import { randomBytes } from 'node:crypto';
import type { Cluster, PlannedOperation, Service } from '@qflow/core';
import type { Hosting } from '../http/hosting.ts';
import type { Requests } from '../http/requests.ts';
import type { Tls } from '../http/tls.ts';
import { WrongSetting } from '../system/wrong-setting.ts';
import { type ItemOperation, itemOperationsOf } from './operations.ts';
import { checkTraffic } from './traffic-rules.ts';

/** A description as the workload, the client and the checks of an application share it. */
export interface Application {
  readonly requests: Requests;
  /** None: the application is only read. */
  readonly operations: readonly ItemOperation[];
  readonly hosting: Hosting;
  readonly services: readonly Service[];
  readonly tls?: Tls | undefined;
  /** Credentials that the run has learned so far. The masker reads them. */
  readonly secrets?: Set<string>;
  readonly invariant: readonly string[] | undefined;
  /** Requests that keep back the end of their body until the promise resolves, by their key. */
  readonly holds: Map<string, () => Promise<void>>;
}

/** @throws RangeError for a promise that names no service */
export function applicationFrom(requests: Requests, hosting: Hosting, services: readonly Service[]): Application {
  const { without = {}, once, invariant = requests.invariant } = requests.promises ?? {};
  const names = services.map(({ name }) => name);
  const mentions = [
    ...Object.keys(without).map((name) => ['promises.without', name]),
    ...(requests.readState ?? []).map((name) => ['readState', name]),
    ['promises.once.ask', once?.ask?.service],
    ...Object.entries(requests.operations ?? {}).map(([name, one]) => [
      `operations.${name}.once.ask`,
      one.once?.ask?.service,
    ]),
  ];
  for (const [key = '', name] of mentions) {
    if (name === undefined || names.includes(name)) continue;
    throw new WrongSetting(key.split('.'), `there is no service "${name}"; known are ${names.join(', ')}`);
  }
  if (requests.outside !== undefined && (hosting.outsideOf ?? hosting.target.compose) === undefined)
    throw new WrongSetting(['outside'], 'nothing would be refused here; it needs "start", "tests" or a Compose file');
  checkTraffic(requests, hosting, services);
  return { requests, operations: itemOperationsOf(requests), hosting, services, invariant, holds: new Map() };
}

export const operationNamed = (
  { operations }: Pick<Application, 'operations'>,
  wanted: string,
): ItemOperation | undefined => operations.find(({ name }) => name === wanted);

/** Whether the application is written, and never read. */
export const isWriteOnly = ({ operations }: Application): boolean =>
  operations.length > 0 && operations.every(({ read }) => read === undefined);

/** Whether the description has no request of its own. */
export const hasOnlyTraffic = ({ requests, operations, hosting }: Application): boolean =>
  (requests.traffic ?? hosting.tests) !== undefined && requests.read === undefined && operations.length === 0;

/** The first operation that needs no other. */
export const firstOperation = ({ operations }: Application): ItemOperation | undefined =>
  operations.find(({ chain }) => chain.length === 1);

/** A request that needs no earlier one: a write, or else the read. */
export function probeOf(application: Application): PlannedOperation & { readonly key: string } {
  const first = firstOperation(application);
  return first === undefined ? readOf() : writeOf(newKey(), 1, first.name);
}

/** The URL of a service, past all faults. */
export async function urlOf({ hosting, services }: Application, service: string, cluster: Cluster): Promise<string> {
  const first = services.find(({ name }) => name === service)?.nodes[0];
  const node = cluster.nodes.find(({ name }) => name === first);
  const url = (await hosting.urlOf?.(service, cluster)) ?? (node && cluster.locate?.(node).url);
  if (typeof url !== 'string') throw new RangeError(`${service} has no address that this machine can reach`);
  return url;
}

/** Keys and values are single words of one length: validators accept them, and a search for one finds no other. */
export const newKey = (): string => `qc${randomBytes(6).toString('hex')}`;
export const isItemKey = (key = ''): boolean => /^qc[0-9a-f]{12}$/.test(key);
/** @param version counts the writes of the item, from 1 to 9 */
export const valueFor = (key: string, version: number): string => `${key}v${version}`;

export const writeOf = (key = newKey(), version = 1, f = 'write') => ({ f, key, value: valueFor(key, version) });
/** @param of the operation whose read it is */
export const readOf = (key = newKey(), of = 'write') => ({ f: 'read', key, value: of === 'write' ? null : { of } });
/** The operation that a read or a count is about. */
export const readsOf = (value: unknown): string => Object(value).of ?? 'write';
export const isWrite = ({ f }: { readonly f: string }): boolean => !['read', 'count', 'ping'].includes(f);
