import { FINAL_READS, operations } from '@qflow/checkers';
import { NodeDidNotStart } from '../../cluster/starting.ts';
import type { ExperimentResult } from '../../result/result.ts';
import { isServed } from '../../workloads/driver.ts';
import { NotSteady, type Stage } from '../stage.ts';

/**
 * Whether the system itself left an experiment without a verdict: it did not start, serve, fail over, catch up or give its data back.
 * A starved host, a fault that was not verified and evidence that is thin by chance are other causes.
 * @param stage undefined where the cluster did not start
 */
export function isCausedBySystem(
  { verdict, checks, faults }: Pick<ExperimentResult, 'verdict' | 'checks' | 'faults'>,
  stage: Stage | undefined,
  cut: unknown,
): boolean {
  if (verdict !== 'inconclusive') return false;
  if (stage === undefined) return cut instanceof NodeDidNotStart && cut.failure === 'exited' && cut.starvation === null;
  const isStarved = stage.host.starvation() !== null;
  if (stage.hasBacklog && !isStarved) return true;
  if (cut !== undefined && !(cut instanceof NotSteady)) return false;
  // A fault that may still be in force explains whatever came after it.
  const mayStand =
    !stage.settings.autoRecovery || faults.some((one) => one.injectedAtMs !== null && !one.healed.proved);
  if (cut === undefined && mayStand) return false;

  const failures = lastFailures(stage, cut === undefined);
  // A starved host makes responses late, and turns none into an error.
  if (isStarved) return failures.length > 0 && failures.every(({ completion }) => completion?.cause === 'status');
  const isSpare = (name: string) => stage.experiment.checks.some((one) => one.name === name && one.spare === true);
  return (
    cut !== undefined ||
    failures.length > 0 ||
    stage.failovers.some(({ missing }) => missing === 'service') ||
    checks.some((one) => one.verdict === 'inconclusive' && one.category === 'durability' && !isSpare(one.name))
  );
}

/** The requests that failed without any fault: the last attempt of each final read, or else those before the first fault. */
function lastFailures({ history }: Stage, hasFinalReads: boolean) {
  const phases = hasFinalReads ? [FINAL_READS] : ['steady-state', 'baseline'];
  const all = operations(history.soFar()).filter(({ phase }) => phases.includes(phase));
  const last = hasFinalReads ? [...new Map(all.map((one) => [`${one.f} ${one.key}`, one])).values()] : all;
  return last.filter(({ completion }) => completion === undefined || !isServed(completion));
}
