import { isOperation } from '@qflow/checkers';
import { isServed, startLoad } from '../../workloads/driver.ts';
import { NotSteady, type Stage } from '../stage.ts';
import { refusalHint } from './refusal-hint.ts';
import { tellHoldings } from './tell-holdings.ts';
import { tellLoad } from './tell-load.ts';
import { warmUp } from './warm-up.ts';

/** Fewer operations than this say nothing about a share. */
const FEWEST = 10;

/** Starts the workload and measures how much of it is served before any harm. @throws NotSteady when it is too little */
export async function baseline(stage: Stage): Promise<void> {
  const { cluster, experiment, processes, cut } = stage;
  // A simulated node is as fast at its start as later.
  const warmsUp = experiment.workload.warmUp !== undefined && cluster.fingerprint === undefined;
  if (!warmsUp) stage.enter('baseline', experiment.baselineMs);
  const load = startLoad(experiment.workload, processes, cluster.clock, cluster.random.stream('workload'));
  stage.load = load;
  void tellLoad(stage, load);
  if (warmsUp) {
    await warmUp(stage, load);
    stage.enter('baseline', experiment.baselineMs);
  }

  stage.supervisor.meter.sample();
  const startMs = cluster.clock.nowNs() / 1e6;
  await cluster.clock.sleep(experiment.baselineMs, cut.signal);
  const endMs = cluster.clock.nowNs() / 1e6;
  await stage.host.read();
  await tellHoldings(stage);

  // What fell due at the very end may rightly be under way still: it is given its time, before harm changes the answer.
  const needed = experiment.steadyState?.successShare ?? 0.95;
  for (;;) {
    const { due, served } = load.tally.between(startMs, endMs);
    if (due < FEWEST) throw new NotSteady(`only ${due} operations fell due in the baseline, needed are ${FEWEST}`);
    stage.baselineShare = served / due;
    if (stage.baselineShare >= needed) return;
    if (cluster.clock.nowNs() / 1e6 >= endMs + experiment.workload.timeoutMs) {
      const failed = stage.history
        .soFar()
        .events.filter(isOperation)
        .findLast((event) => event.type !== 'invoke' && !isServed(event));
      const hint = refusalHint(stage.history.soFar());
      const cause =
        failed === undefined ? '' : `; last error: ${failed.error}${hint === undefined ? '' : ` (${hint})`}`;
      throw new NotSteady(
        `${served} of ${due} operations were served before any fault, needed is a share of ${needed}${cause}`,
      );
    }
    await cluster.clock.sleep(50, cut.signal);
  }
}
