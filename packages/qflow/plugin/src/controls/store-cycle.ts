import type { ClusterNode, Outcome, PlannedOperation, RunClock } from '@qflow/core';
import { DISK_FULL } from '../checks/codes.ts';

/** The responses of a store that was filled with files and emptied. */
export type StoreCycle = {
  readonly files: number;
  /** How the full store refused a file. Null: it never became full. */
  readonly refusal: string | null;
  /** The first step of the emptying that did not succeed in time. */
  readonly stuck: { readonly step: string; readonly error: string; readonly isRefusal: boolean } | null;
};

interface Store {
  readonly nodes: readonly ClusterNode[];
  readonly clock: RunClock;
  send(node: ClusterNode, operation: PlannedOperation): Promise<Outcome>;
}

const FILE_BYTES = 2 ** 20;
/** Nodes measure their disks once a second. */
const PAUSE_MS = 200;
const FILL_WITHIN_MS = 60_000;
const STEP_WITHIN_MS = 10_000;
const FREED_WITHIN_MS = 30_000;

type Failed = Exclude<Outcome, { readonly type: 'ok' }>;

const lacksSpace = ({ code }: Failed): boolean => code === DISK_FULL || code === 'storage-failed';

/**
 * An upload of unknown outcome may have left no pin, and an unpin of unknown outcome may have removed it.
 * The ledger refuses an unpin for no other reason; over HTTP its refusal is a conflict.
 */
const isUnpinned = ({ f }: PlannedOperation, { code }: Failed): boolean =>
  f === 'unpin' && (code === 'refused' || code === 'conflict');

/** Adds files of 1 MiB until every node refuses one. Then it lists and unpins them, and adds another. */
export async function fillAndEmpty(store: Store, maxFiles: number): Promise<StoreCycle> {
  const prefix = `fill-${store.clock.nowNs()}`;
  const { keys, ...filled } = await fill(store, prefix, maxFiles);
  // Only one request for each node: in seconds, collecting spare copies would free enough space to hide a refusal.
  let stuck = await retry(store, 'listing the pins', { f: 'pins', value: null }, 0);
  for (const key of keys)
    stuck ??= await retry(store, 'unpinning a file', { f: 'unpin', key, value: null }, STEP_WITHIN_MS);
  const another = { f: 'keep', key: `${prefix}/1024`, value: null };
  stuck ??= await retry(store, 'adding a file after all were unpinned', another, FREED_WITHIN_MS);
  return { ...filled, stuck };
}

async function fill({ nodes, clock, send }: Store, prefix: string, maxFiles: number) {
  const endNs = clock.nowNs() + FILL_WITHIN_MS * 1e6;
  /** Also those of unknown outcome, which may be pinned. */
  const keys: string[] = [];
  let files = 0;
  for (let turn = 0, refusals = 0; files < maxFiles && clock.nowNs() < endNs; turn++) {
    const key = `${prefix}-${turn}/${FILE_BYTES}`;
    const outcome = await send(nodes[turn % nodes.length]!, { f: 'keep', key, value: null });
    if (outcome.type !== 'fail') keys.push(key);
    if (outcome.type === 'ok') [files, refusals] = [files + 1, 0];
    else if (lacksSpace(outcome) && ++refusals === nodes.length) return { keys, files, refusal: outcome.error };
    await clock.sleep(PAUSE_MS);
  }
  return { keys, files, refusal: null };
}

async function retry(
  { nodes, clock, send }: Store,
  step: string,
  operation: PlannedOperation,
  withinMs: number,
): Promise<StoreCycle['stuck']> {
  const endNs = clock.nowNs() + withinMs * 1e6;
  for (let turn = 0; ; turn++) {
    const outcome = await send(nodes[turn % nodes.length]!, operation);
    if (outcome.type === 'ok' || isUnpinned(operation, outcome)) return null;
    if (turn + 1 >= nodes.length && clock.nowNs() >= endNs)
      return { step, error: outcome.error, isRefusal: lacksSpace(outcome) };
    await clock.sleep(PAUSE_MS);
  }
}
