import { operations } from '@qflow/checkers';
import type { Load } from '../../workloads/driver.ts';
import type { Stage } from '../stage.ts';

const POLL_MS = 100;
/** Work of this age shows that the machine does not keep up. */
const LATE_MS = 500;
/** The machine has to serve the full rate for so long. */
const STEADY_MS = 1_500;
/** After so long the baseline begins all the same, and shows what the machine serves. */
const WITHIN_MS = 20_000;

/**
 * Holds the load back while earlier work is late, until the machine serves the full rate. New nodes compile their code and start their
 * threads. On a slow machine an open loop would meanwhile build a backlog that lasts into the faults.
 */
export async function warmUp(
  stage: Pick<Stage, 'cluster' | 'experiment' | 'history' | 'cut'>,
  load: Pick<Load, 'pause' | 'resume'>,
): Promise<void> {
  const { cluster, experiment, history, cut } = stage;
  const nowMs = (): number => cluster.clock.nowNs() / 1e6;
  const startMs = nowMs();
  let lateAtMs = startMs;
  while (nowMs() - lateAtMs < STEADY_MS && nowMs() - startMs < WITHIN_MS) {
    await cluster.clock.sleep(POLL_MS, cut.signal);
    const soFar = history.soFar();
    const sinceNs = [
      ...operations(soFar).flatMap(({ invocation, completion }) => (completion === undefined ? invocation.time : [])),
      ...(experiment.workload.warmUp?.unfinishedSinceNs?.(soFar) ?? []),
    ];
    if (sinceNs.some((time) => nowMs() - time / 1e6 > LATE_MS)) {
      lateAtMs = nowMs();
      load.pause();
    } else {
      load.resume();
    }
  }
  load.resume();
}
