import { readFile, rm, writeFile } from 'node:fs/promises';
import { type FailedCall, type SourceFrame, type StoreProtocol, stacksFileBeside } from '@qflow/adapters';
import type { Cluster } from '@qflow/core';
import { firstNodeOf } from '../settings.ts';

/** The codes with which the proxies fail a call. Some drivers report an ended session as a lost connection, in the class 08. */
const injectedCodes: Readonly<Record<StoreProtocol, readonly string[]>> = {
  postgres: ['40001', '40P01', '57014', '57P01', '08003', '08006'],
  mysql: ['1213', '1317'],
  redis: ['READONLY', 'LOADING', 'BUSY', 'EXECABORT'],
  mongodb: ['24', '112', '251', '10107', '11601'],
};

/** Undefined where the nodes have no folder on this machine. */
export function stacksFileOf(cluster: Pick<Cluster, 'locate' | 'nodes'>): string | undefined {
  const data = cluster.locate?.(firstNodeOf(cluster)).dataDirectory;
  return data === undefined ? undefined : stacksFileBeside(data);
}

/** Has the adapters write down failed calls, until it is disposed. If the file cannot be made, there are none. */
export async function watchStacks(file = '') {
  await writeFile(file, '').catch(() => undefined);
  return {
    read: async () => (await readFile(file, 'utf8').catch(() => '')).split('\n').flatMap(parsed),
    [Symbol.asyncDispose]: () => rm(file).catch(() => undefined),
  };
}

/** A request may have errors of its own ahead of the injected one, such as a duplicate key, and others follow from it. */
export const injectedAmong = (calls: readonly FailedCall[], protocol: string): FailedCall | undefined =>
  calls.find((call) => call.protocol === protocol && injectedCodes[call.protocol]?.includes(call.code));

/** A process may die in the middle of its line. */
function parsed(line: string): readonly FailedCall[] {
  try {
    const { protocol, code, isInTests, frames } = JSON.parse(line);
    return [{ protocol, code, isInTests: isInTests === true, frames: frames.flatMap(frameOf) }];
  } catch {
    return [];
  }
}

const frameOf = ({ function: name, file, line }: Readonly<Record<string, unknown>>): readonly SourceFrame[] =>
  typeof file === 'string' && typeof line === 'number' && Number.isSafeInteger(line) && line > 0
    ? [{ function: typeof name === 'string' ? name : undefined, file, line }]
    : [];
