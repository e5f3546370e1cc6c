import { sameDigest } from '../consensus/digest.ts';
import { committeeOf } from './committee.ts';
import { dueOf, sinceOf } from './due.ts';
import type { ExecutionEntry } from './entries.ts';
import { isOver } from './execution.ts';
import { type Executor, type Since, setRun, setWork, trace, type Work } from './executor-state.ts';
import type { Flow } from './flow.ts';
import { noteTimeOf } from './leg-timeout.ts';
import { countShare } from './share-groups.ts';

/** What is committed is all that counts: whatever was under way from an earlier checkpoint is dropped. */
export function onCheckpoint(
  executor: Executor,
  execution: string,
  entry: ExecutionEntry | null,
  flow: Flow | null,
  restored?: Since,
): Work | null {
  const before = executor.works.get(execution);
  if (entry !== null && before !== undefined && sameDigest(before.entry.checkpoint, entry.checkpoint)) {
    return before;
  }
  if (before !== undefined) {
    noteTimeOf(executor, before);
    setRun(executor, before, null);
  }
  if (entry === null || flow === null || isOver(entry.execution)) {
    setWork(executor, execution, null);
    forgetEarly(executor, execution);
    executor.effects.push({ type: 'set-timer', execution, delayMs: null });
    return null;
  }
  const { hash } = executor.crypto;
  const sinceMs = sinceOf(entry.execution, executor.nowMs, restored ?? before?.sinceMs);
  const due = dueOf(hash, flow, entry.execution, executor.nowMs, sinceMs);
  const work: Work = {
    execution,
    flow,
    entry,
    order: committeeOf(hash, entry.checkpoint, executor.configuration.validators).filter(
      (node) => !executor.sitsOut(node),
    ),
    sinceMs,
    due,
    isReady: due.kind === 'run' && due.atMs <= executor.nowMs,
    run: null,
    runAfterMs: Number.NEGATIVE_INFINITY,
    signed: [],
    groups: new Map(),
    accused: new Set(),
    convicted: new Set(),
    certified: null,
    handedInMs: null,
    resendAtMs: Number.POSITIVE_INFINITY,
  };
  setWork(executor, execution, work);
  sayRetry(executor, work);
  for (let node = 0; node < executor.configuration.validators; node += 1) {
    const share = executor.early.get(`${execution} ${node}`);
    if (share !== undefined && sameDigest(share.before, entry.checkpoint)) {
      countShare(work, share);
    }
  }
  forgetEarly(executor, execution);
  return work;
}

function sayRetry(executor: Executor, { due, entry, execution, order }: Work): void {
  const isFirst = order[0] === executor.configuration.self;
  if (due.kind === 'run' && due.atMs > executor.nowMs && isFirst) {
    const cursor = entry.execution.cursors.find(({ id }) => id === due.cursors[0]);
    const { step = '', attempt = 0 } = cursor ?? {};
    trace(executor, 'retry-waiting', { execution, step, attempt, delayMs: Math.round(due.atMs - executor.nowMs) });
  }
}

function forgetEarly({ early, configuration }: Executor, execution: string): void {
  for (let node = 0; node < configuration.validators; node += 1) {
    early.delete(`${execution} ${node}`);
  }
}
