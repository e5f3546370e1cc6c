import type { Due, Workload } from '@qflow/core';
import { type Application, newKey, readOf, writeOf } from './application.ts';
import { invariantOf } from './invariant.ts';
import { settle } from './settle.ts';

export const ITEMS = 'items';
const WRITES_PER_SECOND = 20;
export const TIMEOUT_MS = 3_000;
/** So many items wait between their read and their second write, so that a fault finds some that a cache holds. */
const CACHED_ITEMS = 5;
/** Reads of settled items go to the latest ones, as those of users do. */
const RECENT_ITEMS = 50;

/** Writes items and reads them, in turn. Without a `write` it only reads. */
export function items(application: Application): Workload {
  const isReadOnly = application.requests.write === undefined;
  return {
    name: ITEMS,
    isReadOnly,
    ratePerSecond: WRITES_PER_SECOND * (isReadOnly ? 1 : 2),
    timeoutMs: TIMEOUT_MS,
    asksNodesAlone: true,
    begin: () => (isReadOnly ? () => readOf() : lifecycles(application.overwrites)),
    probe: () => (isReadOnly ? readOf() : writeOf()),
    finalReads: () => [],
    settle: (run, deadlineNs) => settle(application, run, deadlineNs),
    ...invariantOf(application),
  };
}

/**
 * An item is read once its write is acknowledged. Two of three keys are then written again, and after that left alone,
 * so that no later write hides a wrong value. The requests of one key never overlap with its writes.
 */
export function lifecycles(overwrites: boolean): (sequence: number) => Due {
  const unread: string[] = [];
  const cached: string[] = [];
  const settled: string[] = [];
  let created = 0;
  let reads = 0;

  function write(): Due {
    const again = cached.length > CACHED_ITEMS ? cached.shift() : undefined;
    const key = again ?? newKey();
    const next = again === undefined && overwrites && created++ % 3 > 0 ? unread : settled;
    return { ...writeOf(key, again === undefined ? 1 : 2), onOutcome: ({ type }) => type === 'ok' && next.push(key) };
  }

  function read(): Due {
    const key = unread.shift();
    if (key !== undefined) {
      return {
        ...readOf(key),
        onOutcome: (outcome) => (outcome.type !== 'ok' ? settled : outcome.value === null ? unread : cached).push(key),
      };
    }
    settled.splice(0, settled.length - RECENT_ITEMS);
    // Every other read goes to the newest item, which no cache holds yet.
    const old = settled.at(reads++ % 2 === 0 ? -1 : (reads * 7) % settled.length);
    return old === undefined ? write() : readOf(old);
  }

  return (sequence) => (sequence % 2 === 0 ? write() : read());
}
