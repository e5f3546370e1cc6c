/**
 * Measures how long a system takes to replace its leader.
 *
 * The built-in timelines suit a system that notices a silent leader within a second. Consul, as it ships, waits five seconds or more, so a
 * cut of three seconds shows nothing of it. Before the first fault that should provoke a reaction, the run therefore pauses the leader of a
 * cluster of its own. If the others take over after 7 s, such faults last 14 s from then on.
 */

import type { ResidueFinding } from '../cluster/residue.ts';
import { toleranceOf } from '../cluster/tolerance.ts';
import type { Experiment } from '../experiment/experiment.ts';
import { at } from '../experiment/timeline.ts';
import { crash } from '../faults/crash.ts';
import { pause } from '../faults/pause.ts';
import { DEFAULT_FAILURE_RATE } from '../settings/settings.ts';
import { runWithRepeat } from './attempts.ts';
import { ChaosTestRunner, fittedToRun } from './runner.ts';
import type { Failover } from './stage.ts';
import { FAILS_OVER } from './verdict/judge-checks.ts';

type Options = Parameters<typeof runWithRepeat>[1];

export interface FailoverMeasurement {
  /** Absent where no other node took over. */
  readonly failoverMs?: number;
  readonly residue: readonly ResidueFinding[];
}

/** Whether the experiment needs the time of a failover, and the run may measure it. A live system gets no fault beyond its plan. */
export function measuresFailover(written: Experiment, run: Parameters<typeof fittedToRun>[1]): boolean {
  const { target, production, settings } = run;
  if (target.promises === undefined || target.attached !== undefined || production !== undefined) return false;
  const experiment = settings.failureRate === 0 ? '' : fittedToRun(written, run);
  if (typeof experiment === 'string' || experiment.inapplicable !== undefined) return false;
  const tolerance = toleranceOf(target, experiment.cluster.nodes) ?? 0;
  return tolerance > 0 && experiment.timeline.some(({ outlastsFailover }) => outlastsFailover);
}

/** Runs under the load of the experiment, and leaves its files in that experiment's folder `failover`. */
export async function measureFailover(written: Experiment, options: Options): Promise<FailoverMeasurement> {
  const { name, cluster, workload, baselineMs, recovery } = written;
  const silence = { ...pause({ nodes: 'leader' }), fallback: crash({ nodes: 'leader' }) };
  const experiment: Experiment = {
    name: `${name}/failover`,
    question: 'How long does a failover take?',
    expectation: 'Other nodes take over from a silent leader.',
    ...{ cluster, workload, baselineMs, recovery },
    harmMs: 500,
    timeline: [at(0, silence, { lastsMs: 100, awaitsFailover: true })],
    checks: [],
  };
  const { duration: _, ...settings } = { ...options.settings, failureRate: DEFAULT_FAILURE_RATE };
  const once: Options = {
    ...options,
    settings,
    whenStarved: undefined,
    onProgress: (progress) => options.onProgress?.({ ...progress, id: name }),
  };
  if ((await new ChaosTestRunner(once).obstacle(experiment)) !== null) return { residue: [] };

  const { checks, residue } = (await runWithRepeat(experiment, once)).outcome.detail;
  const waits = (checks.find((check) => check.name === FAILS_OVER)?.evidence ?? []) as readonly Failover[];
  const isSeen = waits.length > 0 && waits.every(({ missing }) => missing === null);
  return { residue, ...(isSeen && { failoverMs: Math.max(...waits.map(({ waitedMs }) => waitedMs)) }) };
}
