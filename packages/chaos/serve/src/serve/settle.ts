import type { RunRecord } from '@qflow/report';
import { actors } from '../state/audit-log.ts';
import { type Outcome, outcomeOf, type Run } from '../state/run.ts';
import type { Context } from './context.ts';
import type { JobEnd } from './jobs.ts';

/** Exit codes of a run. */
const SAFETY_STOP = 4;
const LEFTOVERS = 5;

/**
 * Records how a run ended, after undoing its leftovers. A failure pauses its schedule.
 * @param end null if the server died before the run did
 */
export async function settle({ store, archive, host }: Context, run: Run, end: JobEnd | null): Promise<void> {
  const isClean = run.status === 'queued' || (await host.recover(run.id).catch(() => false));
  const record = archive.recordOf(run);
  const found = outcomeFrom(run, record, end);
  const outcome = isClean ? found : withLeftovers(found);

  // A run that could not start counts too: otherwise a schedule would test nothing for weeks, unnoticed.
  const endedEarly =
    outcome.exitCode === SAFETY_STOP || outcome.verdict === 'not-runnable' || (!record && end !== null);
  const isFailure = outcome.verdict === 'fail' || outcome.exitCode === LEFTOVERS || (endedEarly && !run.abortedBy);
  // The pause comes first: after a crash between the two entries, the run is settled again.
  if (isFailure && run.schedule !== null) {
    const reason = `${outcome.verdict}: ${outcome.reason}`;
    store.record(actors.server, { event: 'schedule-paused', schedule: run.schedule, run: run.id, reason });
  }
  store.record(actors.server, { event: 'run-finished', run: run.id, ...outcome });
}

function outcomeFrom({ abortedBy }: Run, record: RunRecord | undefined, end: JobEnd | null): Outcome {
  const recorded = record && outcomeOf({ ...record, exitCode: end?.exitCode ?? record.exitCode });
  const exitCode = recorded?.exitCode ?? end?.exitCode ?? null;
  if (recorded !== undefined && (recorded.verdict !== 'aborted' || exitCode === SAFETY_STOP)) return recorded;
  if (abortedBy !== null) return { verdict: 'aborted', reason: `stopped by ${abortedBy}`, exitCode };
  if (end === null) return { verdict: 'aborted', reason: 'the server died before this run finished', exitCode };
  return recorded ?? { verdict: exitCode === SAFETY_STOP ? 'aborted' : 'inconclusive', reason: end.error, exitCode };
}

const withLeftovers = ({ verdict, reason }: Outcome): Outcome => ({
  verdict: verdict === 'pass' ? 'inconclusive' : verdict,
  reason: `${reason}; a fault may be left: run "qflow-chaos recover"`,
  exitCode: LEFTOVERS,
});
