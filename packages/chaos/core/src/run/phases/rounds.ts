import { asksForLeader } from '../../cluster/selection.ts';
import { serversOf } from '../../cluster/services.ts';
import { type Rounds, roundsOf } from '../../experiment/rounds.ts';
import { scheduleOf } from '../../experiment/schedule.ts';
import type { Pace } from '../injection/pace.ts';
import type { Stage } from '../stage.ts';
import { recoversBetweenRounds } from './recovery.ts';
import { runTimeline } from './sections.ts';

/** Where no node names a leader, a guess may test no failover at all. The timeline then runs once for each node. */
const triesEachAsLeader = ({ hasLeaders, cluster, experiment, schedule }: Stage): boolean =>
  !hasLeaders &&
  serversOf(cluster).length > 1 &&
  !schedule.isControlRun &&
  experiment.injectsOnce !== true &&
  experiment.terms?.promises !== undefined &&
  experiment.timeline.some(({ awaitsFailover, fault }) => awaitsFailover === true && asksForLeader(fault.nodes));

/** The rounds that the settings ask for, with one for each node where that is needed. */
export function roundsIn(stage: Stage): Rounds {
  const rounds = roundsOf(stage.experiment, stage.settings);
  if (!triesEachAsLeader(stage)) return rounds;
  const least = serversOf(stage.cluster).length * (rounds.fillMs === 0 ? rounds.least : 1);
  return { ...rounds, least, windowMs: Math.max(rounds.windowMs, least * stage.schedule.harmMs) };
}

/**
 * Repeats the timeline. Each round draws its own victims and repetitions, and begins on a system that has recovered. Resolves early when
 * the run is cut short.
 */
export async function runRounds(stage: Stage, rounds: Rounds, pace: Pace | undefined): Promise<void> {
  const { cluster, experiment, settings, injector, history } = stage;
  const { clock } = cluster;
  const { signal } = stage.cut;
  const random = cluster.random.stream('rounds');
  const fillEndNs = clock.nowNs() + rounds.fillMs * 1e6;
  const endNs = clock.nowNs() + rounds.windowMs * 1e6;
  const triesEach = triesEachAsLeader(stage);
  try {
    for (let round = 1; round <= rounds.least || clock.nowNs() + stage.schedule.harmMs * 1e6 <= fillEndNs; round++) {
      if (triesEach) stage.presumedLeader = (round - 1) % serversOf(cluster).length;
      const schedule = round === 1 ? stage.schedule : scheduleOf(experiment, settings, random);
      await Promise.all([
        runTimeline(stage, schedule, pace),
        clock.sleep(schedule.harmMs, signal).catch(() => undefined),
      ]);
      if (signal.aborted || !settings.autoRecovery) return;
      history.faultEvent({ f: 'round.end', phase: 'invoked', value: { round } });
      await injector.healRound();
      if (!(await recoversBetweenRounds(stage))) return;
      if (experiment.injectsOnce === true) break;
      await clock.sleep(experiment.baselineMs, signal);
    }
    await clock.sleep(Math.max(0, (endNs - clock.nowNs()) / 1e6), signal);
  } catch (thrown) {
    if (!signal.aborted) throw thrown;
  }
}
