import { conditionsOf } from '../../safety/conditions.ts';
import { monitor } from '../../safety/monitor.ts';
import type { Stage } from '../stage.ts';
import { restartExited } from './exits.ts';
import { paceOf } from './failover.ts';
import { roundsIn, runRounds } from './rounds.ts';
import { runTimeline, sectionWaitsMs } from './sections.ts';
import { tellLinks } from './tell-links.ts';

/** The harm window: workload, timeline and monitor side by side. Ends early when the run is cut short. */
export async function harm(stage: Stage): Promise<void> {
  const { cluster, schedule, experiment, settings, rules, probes, cut } = stage;
  for (const { fault } of experiment.timeline) if (fault.beforeTimeline) await fault.beforeTimeline(cluster);
  const rounds = roundsIn(stage);
  const harmMs = rounds.windowMs;
  stage.enter('harm', harmMs);
  const isUnwatched = ({ stop }: { readonly stop: string }): boolean =>
    stage.signals === undefined || stop === 'deadline';
  const logWaitsMs = experiment.timeline.reduce((sum, { onLog }) => sum + (onLog?.withinMs ?? 0), 0);
  const watching = new AbortController();
  const watched = monitor(
    {
      cluster,
      experiment,
      conditions: settings.safetyChecks ? conditionsOf(experiment, rules).filter(isUnwatched) : [],
      probes,
      tally: stage.load!.tally,
      host: stage.host,
      harmMs: harmMs + rounds.least * (sectionWaitsMs(stage) + logWaitsMs),
      onStop: (reason) => cut.abort(reason),
    },
    watching.signal,
  );

  const told = tellLinks(stage, watching.signal);
  const loadEnded = endLoadEarly(stage, watching.signal);
  const promises = experiment.terms?.promises ?? (experiment.isPaced || logWaitsMs > 0 ? {} : undefined);
  const pace = promises && paceOf(stage, promises);
  stage.injecting = harmMs > schedule.harmMs ? runRounds(stage, rounds, pace) : runTimeline(stage, schedule, pace);
  try {
    await Promise.race([
      Promise.all([stage.injecting, cluster.clock.sleep(schedule.harmMs, cut.signal)]),
      whenAborted(cut.signal),
    ]);
  } finally {
    watching.abort();
    await Promise.all([watched, told, loadEnded]);
  }
  await stage.hook?.('beforeHealing');
}

/** A generated scenario may end its load while faults are still in force. */
async function endLoadEarly(stage: Stage, signal: AbortSignal): Promise<void> {
  const { experiment, schedule, cluster, load, cut } = stage;
  const { siege, endsBare } = experiment.configuration ?? {};
  if (siege === undefined && endsBare !== true) return;
  await cluster.clock.sleep(siege?.asksForMs ?? schedule.harmMs, signal).catch(() => undefined);
  // The recovery waits for the open operations.
  load!.stop().catch(() => undefined);
  if (signal.aborted) return;
  await stage.hook?.('afterLoad', signal)?.catch((thrown) => {
    if (thrown !== signal.reason) cut.abort(thrown);
  });
}

/** Heals everything that is left, and says so in the history. */
export async function heal(stage: Stage): Promise<void> {
  stage.enter('heal', null);
  await stage.injector.healAll();
  await restartExited(stage);
}

/** Rejects with the signal's reason once it is aborted: a fault that hangs must not delay the healing. */
export function whenAborted(signal: AbortSignal): Promise<never> {
  return new Promise((_, reject) => {
    if (signal.aborted) reject(signal.reason);
    signal.addEventListener('abort', () => reject(signal.reason), { once: true });
  });
}
