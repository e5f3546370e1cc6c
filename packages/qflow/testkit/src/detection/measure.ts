import type { ExperimentResult } from '@qflow/core';
import { simulation } from '@qflow/environments';
import { brokenQflow } from '../broken-node/target.ts';
import { caughtBy, type Detection, endedBy } from './detection.ts';
import { experimentNamed } from './experiment-named.ts';
import { runOnce } from './run.ts';
import { simulationOf, soundRun } from './sound-runs.ts';

/** What became of one seed: on the engine as it ships, and with the broken node. */
export interface MeasuredSeed {
  readonly seed: number;
  readonly sound: Pick<ExperimentResult, 'verdict' | 'reason'>;
  /** Null where the broken node had been caught often enough before. */
  readonly broken: Pick<ExperimentResult, 'verdict' | 'reason'> | null;
  /** The failed checks that show what is broken; none where it was not caught. */
  readonly caughtBy: readonly string[];
}

/**
 * Runs an experiment over the simulated world with the seeds 1 to `seeds`, sound and broken.
 * @param enough catches that are wanted: after them only the sound engine runs on, and the runs with the broken one end as soon
 * as it is caught. Absent: all, by every check that sees it.
 */
export async function measure(detection: Detection, seeds: number, enough?: number): Promise<readonly MeasuredSeed[]> {
  const { brokenNode, timing = {}, trustsNodes = false } = detection;
  const experiment = endedBy(detection, experimentNamed(detection.experiment));
  const environment = simulation(simulationOf(detection));
  const measured: MeasuredSeed[] = [];
  let catches = 0;
  for (let seed = 1; seed <= seeds; seed += 1) {
    const sound = await soundRun(detection.experiment, seed, detection);
    if (enough !== undefined && catches >= enough) {
      measured.push({ seed, sound, broken: null, caughtBy: [] });
      continue;
    }
    const broken = await runOnce({
      experiment,
      environment,
      target: brokenQflow(brokenNode, { timing, trustsNodes }),
      seed,
      endsOnFailure: enough !== undefined,
      settings: { metricsCollection: false },
    });
    const by = caughtBy(detection, broken.result);
    catches += by.length > 0 ? 1 : 0;
    measured.push({ seed, sound, broken: broken.result, caughtBy: by });
  }
  return measured;
}

/** How many seeds were caught, and by which check how many of them: `14 (agreement 9, linearizable 7)`. */
export function summaryOf(measured: readonly MeasuredSeed[]): string {
  const byCheck = new Map<string, number>();
  for (const name of measured.flatMap((one) => one.caughtBy)) {
    byCheck.set(name, (byCheck.get(name) ?? 0) + 1);
  }
  const caught = measured.filter((one) => one.caughtBy.length > 0).length;
  const checks = [...byCheck].map(([name, count]) => `${name} ${count}`).join(', ');
  return checks === '' ? `${caught}` : `${caught} (${checks})`;
}
