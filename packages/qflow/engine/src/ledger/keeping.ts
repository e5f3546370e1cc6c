import type { Digest } from '@qflow/ports';
import type { Limits } from '../configuration.ts';
import { sameDigest } from '../consensus/digest.ts';
import { bytesAt, remove } from '../merkle/map.ts';
import { withoutSoonest } from './expiries.ts';
import { happensOnce, type Request, type Result } from './request.ts';
import type { Remembered, RememberedResult } from './sections.ts';
import type { LedgerState } from './state.ts';

/** Bounds of what the state keeps of what is over. It is part of the state root: all nodes decide it alike. */
export type KeepingLimits = Pick<Limits, 'expiryViews' | 'keptBytes'>;

/** Requests that expire so soon always find room for their answers: with them the chain goes on, and others expire. */
const alwaysRoomViews = 1_000;

/**
 * From here on these requests are refused for their expiry, so nobody needs to know what they came to; and whoever wanted
 * to know of an execution has had the same time to ask. Of executions that are over the oldest go sooner, when all take more
 * than they may: those of one view together, since nodes have them in different orders.
 */
export function forget(
  { expiryViews, keptBytes = Infinity }: KeepingLimits,
  before: LedgerState,
  view: number,
): LedgerState {
  let { answers, expiries, executions, endings } = before;
  while (expiries !== null && expiries.afterView < view) {
    answers = remove(answers, expiries.path);
    expiries = withoutSoonest(expiries);
  }
  let excess = (executions?.bytes ?? 0) - keptBytes;
  let goneView = -1;
  while (endings !== null && (endings.afterView + expiryViews < view || excess > 0 || endings.afterView === goneView)) {
    excess -= bytesAt(executions, endings.path);
    executions = remove(executions, endings.path);
    goneView = endings.afterView;
    endings = withoutSoonest(endings);
  }
  return { ...before, answers, expiries, executions, endings };
}

/** Whether the state can remember what a request comes to: the fuller it is, the sooner a request has to expire. */
export function hasRoomFor(
  { expiryViews, keptBytes = Infinity }: KeepingLimits,
  { answers }: LedgerState,
  view: number,
  { expiresAfterView, operation }: Request,
): boolean {
  if (happensOnce(operation)) {
    // Its answer is not kept.
    return true;
  }
  const left = 1 - (answers?.bytes ?? 0) / keptBytes;
  return expiresAfterView - view <= Math.max(alwaysRoomViews, 2 * expiryViews * left);
}

/**
 * What a request comes to whose name was used earlier in the same block: no later block has one. It is refused, or somebody
 * could prove that it was done. A cluster that is configured without this bound gives it the answer
 * of the other.
 */
export function ofUsedName({ keptBytes }: KeepingLimits, { request, result }: Remembered, digest: Digest): Result {
  const isAnother = keptBytes !== undefined && !sameDigest(request, digest);
  return isAnother || result.kind === 'was-read'
    ? { kind: 'refused', reason: 'its name belongs to another request' }
    : result;
}

/** What is remembered of a result: not what was read, of which there may be more than of all else. */
export const toRemember = ({ keptBytes }: KeepingLimits, result: Result): RememberedResult =>
  keptBytes !== undefined && readsContent.has(result.kind) ? { kind: 'was-read' } : result;

const readsContent: ReadonlySet<Result['kind']> = new Set(['value', 'values', 'mismatch', 'execution']);
