import type { AttestableOutcome, Json, Unfinished } from '@qflow/ports';
import { attest } from './attest.ts';
import { order } from './begin-leg.ts';
import { type Executor, type ExecutorInput, setRun, trace, type Work } from './executor-state.ts';

/** After a run that came to nothing, as shares of the least timeout. */
const pause = { busy: 1 / 8, gaveUp: 4 } as const;

export function onOutcome(
  executor: Executor,
  { execution, run: number, cursor, outcome }: Extract<ExecutorInput, { type: 'outcome' }>,
): Work | null {
  const work = executor.works.get(execution);
  if (work === undefined || work.run?.number !== number) {
    return null;
  }
  const { leg } = work.run;
  const running = leg.at(cursor);
  if (running !== null) {
    const { step, attempt } = running;
    trace(executor, 'step-finished', { execution, step, attempt, ...spoken(outcome) });
  }
  const next = leg.take(cursor, outcome);
  if (next === null) {
    return null;
  }
  if (!('kind' in next)) {
    order(executor, work, next);
    return null;
  }
  setRun(executor, work, null);
  switch (next.kind) {
    case 'results':
      work.runAfterMs = Number.POSITIVE_INFINITY;
      attest(executor, work, 'results', next.results);
      break;
    case 'gave-up':
      // The others may still finish it; if nothing comes of it, so may this node, later.
      work.runAfterMs = executor.nowMs + pause.gaveUp * executor.leastTimeoutMs;
      attest(executor, work, 'gave-up', next.results);
      break;
    case 'busy':
      work.runAfterMs = executor.nowMs + pause.busy * executor.leastTimeoutMs;
      trace(executor, 'steps-busy', { execution, step: running?.step ?? '' });
      break;
  }
  return work;
}

/** For people: the messages are worded by the machine, so they stand in no result. */
function spoken(outcome: AttestableOutcome | Unfinished): { readonly [field: string]: Json } {
  switch (outcome.outcome) {
    case 'completed':
      return { outcome: 'completed' };
    case 'limit': {
      const { which, message, used } = outcome;
      return { outcome: 'limit', which, message, used: { ...used } };
    }
    default:
      return { outcome: outcome.outcome, message: outcome.message };
  }
}
