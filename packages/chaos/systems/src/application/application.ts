import { randomBytes } from 'node:crypto';
import type { Cluster, Service } from '@qflow/core';
import { Conventions } from '../http/conventions.ts';
import type { Hosting } from '../http/hosting.ts';
import { fieldsIn, holesOf } from '../http/request-template.ts';
import type { Requests } from '../http/requests.ts';
import { WrongSetting } from '../system/wrong-setting.ts';

/** A description as the workload, the client and the checks of an application share it. */
export interface Application {
  readonly requests: Requests;
  readonly hosting: Hosting;
  readonly services: readonly Service[];
  readonly invariant: readonly string[] | undefined;
  readonly conventions: Conventions;
  /** Whether a second write to a key replaces the first. The preflight clears it where the API rejects one. */
  overwrites: boolean;
  /** Requests that keep back the end of their body until the promise resolves, by their key. */
  readonly holds: Map<string, () => Promise<void>>;
}

/** @throws RangeError for a promise that names no service */
export function applicationFrom(requests: Requests, hosting: Hosting, services: readonly Service[]): Application {
  const { without = {}, once, invariant = requests.invariant } = requests.promises ?? {};
  const names = services.map(({ name }) => name);
  const mentions = [...Object.keys(without).map((name) => ['without', name]), ['once.ask', once?.ask?.service]];
  for (const [key = '', name] of mentions) {
    if (name === undefined || names.includes(name)) continue;
    throw new WrongSetting(
      ['promises', ...key.split('.')],
      `there is no service "${name}"; known are ${names.join(', ')}`,
    );
  }
  return {
    requests,
    hosting,
    services,
    invariant,
    conventions: new Conventions(requests),
    overwrites: mayOverwrite(requests),
    holds: new Map(),
  };
}

function mayOverwrite({ read, write, headers, promises }: Requests): boolean {
  const isIdempotencyKey =
    write?.method === 'POST' && (promises?.once !== undefined || Object.values(headers).join().includes('{key}'));
  return write !== undefined && !isIdempotencyKey && fieldsIn('write', holesOf(read)).length === 0;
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
export const valueFor = (key: string, version: 1 | 2): string => `${key}v${version}`;

export const writeOf = (key = newKey(), version: 1 | 2 = 1) => ({ f: 'write', key, value: valueFor(key, version) });
export const readOf = (key = newKey()) => ({ f: 'read', key, value: null });
