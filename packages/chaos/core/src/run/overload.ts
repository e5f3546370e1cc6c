import type { Target } from '../cluster/target.ts';
import type { ChaosVerdict } from '../result/result.ts';
import { overloadIn } from './phases/application.ts';
import { NotSteady, type Stage } from './stage.ts';

/** A load that the system did not keep up with. */
export interface Overload {
  /**
   * `unserved`: too few requests of the baseline were served. `queueing`: their latency kept rising.
   * `backlog`: writes took effect too late for a verdict.
   */
  readonly cause: 'unserved' | 'queueing' | 'backlog';
  readonly ratePerSecond: number;
}

export const withHalfTheLoad = (target: Target): Target => ({ ...target, loadShare: (target.loadShare ?? 1) / 2 });

/** Null also in simulation, where a seed must give the same run whatever ran before it. */
export function overloadOf(stage: Stage, cut: unknown, verdict: ChaosVerdict): Overload | null {
  const { cluster, experiment, history, baselineShare } = stage;
  if (cluster.fingerprint !== undefined || baselineShare === null) return null;
  const { ratePerSecond } = experiment.workload;
  if (cut instanceof NotSteady && stage.recovery === null) return { cause: 'unserved', ratePerSecond };
  if (verdict === 'inconclusive' && stage.hasBacklog) return { cause: 'backlog', ratePerSecond };
  return overloadIn(history.soFar()) === null ? null : { cause: 'queueing', ratePerSecond };
}
