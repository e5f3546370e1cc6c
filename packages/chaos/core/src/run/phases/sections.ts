import { LOAD_PAUSED, LOAD_RESUMED } from '@qflow/checkers';
import type { Opportunity, Schedule } from '../../experiment/schedule.ts';
import type { Pace } from '../injection/pace.ts';
import type { Stage } from '../stage.ts';
import { untilAllReady } from './health.ts';
import { runMs } from './steady-service.ts';

/** Time for the work that follows a response, before the system counts as idle. */
const SETTLE_MS = 500;
const POLL_MS = 50;

/** A part of a timeline that begins only after all earlier faults are removed. Its times count from its own start. */
interface Section extends Schedule {
  readonly isQuiet: boolean;
  readonly awaitsReady: boolean;
}

function sectionsOf(schedule: Schedule): readonly Section[] {
  const parts = [{ fromMs: 0, isQuiet: false, awaitsReady: false, opportunities: [] as Opportunity[] }];
  for (const opportunity of schedule.opportunities.toSorted((one, other) => one.atMs - other.atMs)) {
    const { quiet: isQuiet = false, whenReady: awaitsReady = false } = opportunity.entry;
    if (opportunity.leftOut === null && (awaitsReady || isQuiet !== parts.at(-1)!.isQuiet)) {
      parts.push({ fromMs: opportunity.atMs, isQuiet, awaitsReady, opportunities: [] });
    }
    const { fromMs, opportunities } = parts.at(-1)!;
    opportunities.push({ ...opportunity, offsetMs: fromMs, atMs: opportunity.atMs - fromMs });
  }
  return parts.map(({ fromMs, ...part }, index) => ({
    ...schedule,
    ...part,
    harmMs: (parts[index + 1]?.fromMs ?? schedule.harmMs) - fromMs,
  }));
}

/** Longest time by which the waits between sections prolong one round of the timeline. */
export function sectionWaitsMs({ schedule, experiment, startsWithinMs }: Stage): number {
  const eachMs = experiment.workload.timeoutMs + SETTLE_MS + experiment.recovery.withinMs + startsWithinMs;
  return (sectionsOf(schedule).length - 1) * eachMs;
}

/** Runs a timeline with its quiet phases and its waits for readiness. Resolves early when the run is cut short. */
export function runTimeline(stage: Stage, schedule: Schedule, pace: Pace | undefined): Promise<void> {
  const sections = sectionsOf(schedule);
  return sections.length === 1
    ? stage.injector.run(schedule, stage.cut.signal, pace)
    : runSections(stage, sections, pace);
}

async function runSections(stage: Stage, sections: readonly Section[], pace: Pace | undefined): Promise<void> {
  const { injector, cluster, settings } = stage;
  const { signal } = stage.cut;
  // After a cut the injector still gets each section, so that the result lists its faults.
  const unlessCut = (work: Promise<unknown>): Promise<unknown> =>
    work.catch((thrown) => {
      if (!signal.aborted) throw thrown;
    });
  let isQuiet = false;
  let isStuck = false;

  async function enter(section: Pick<Section, 'isQuiet' | 'awaitsReady'>): Promise<void> {
    signal.throwIfAborted();
    if (settings.autoRecovery) await injector.healRound();
    if (section.isQuiet !== isQuiet) await (section.isQuiet ? pauseLoad(stage) : resumeLoad(stage, pace));
    isQuiet = section.isQuiet;
    if (section.awaitsReady) isStuck = !(await untilAllReady(stage));
  }

  for (const section of sections) {
    if (section !== sections[0] && !isStuck) await unlessCut(enter(section));
    if (isStuck) await injector.run(skipped(section), signal);
    else {
      // Pacing waits for acknowledged writes, and a quiet phase has none.
      const injected = injector.run(section, signal, isQuiet ? undefined : pace);
      await Promise.all([injected, unlessCut(cluster.clock.sleep(section.harmMs, signal))]);
    }
  }
  if (isQuiet) await unlessCut(enter({ isQuiet: false, awaitsReady: false }));
}

const skipped = (section: Section): Schedule => ({
  ...section,
  opportunities: section.opportunities.map((one) => ({ ...one, leftOut: 'the nodes did not become ready' })),
});

async function pauseLoad({ load, processes, history, experiment, cluster: { clock }, cut }: Stage): Promise<void> {
  load!.pause();
  history.faultEvent({ f: LOAD_PAUSED, phase: 'invoked', value: {} });
  const endNs = clock.nowNs() + experiment.workload.timeoutMs * 1e6;
  while (processes.openOperations > 0 && clock.nowNs() < endNs) await clock.sleep(POLL_MS, cut.signal);
  await clock.sleep(SETTLE_MS, cut.signal);
}

async function resumeLoad(stage: Stage, pace: Pace | undefined): Promise<void> {
  stage.history.faultEvent({ f: LOAD_RESUMED, phase: 'invoked', value: {} });
  stage.restoredAtMs = runMs(stage);
  stage.load!.resume();
  await pace?.service();
}
