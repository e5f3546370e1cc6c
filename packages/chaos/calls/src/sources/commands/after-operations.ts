import { KnownTraffic } from '@qflow/core';
import { Coverage } from '../../engine/coverage.ts';
import { Deadline } from '../../engine/deadline.ts';
import { runSource } from '../../engine/engine.ts';
import { titleOfCommand } from '../../instruments/harness/commands.ts';
import { type Instruments, observing, openStores } from '../../instruments/harness/instruments.ts';
import { Timeline } from '../../instruments/rewind/timeline.ts';
import type { Suite } from '../../kinds/kind.ts';
import { Filter } from '../../plan/filter.ts';
import { Planner } from '../../plan/planner.ts';
import { isTimed, type Selection, timeLimitOf } from '../../plan/selection.ts';
import { offerOfTraffic } from '../traffic/traffic.ts';
import { describeCommands } from './describe.ts';
import { momentsOfOperations } from './moments.ts';
import type { Moment } from './search.ts';
import { CommandSubjects } from './subjects.ts';

/** A command works on all rows, so a fresh item would not give it the same state twice. */
async function withMoments<Result>(instruments: Instruments, use: (moments: readonly Moment[]) => Promise<Result>) {
  const timeline = await Timeline.open(instruments.application, instruments.run.cluster);
  try {
    await openStores(instruments);
    return await use(await momentsOfOperations(instruments, timeline));
  } finally {
    await timeline.close();
  }
}

/** Tests each command in the states that written operations leave. */
export function testCommands(instruments: Instruments, selection: Selection): Promise<void> {
  const { run, log, application, commands, recorder } = instruments;
  const isBounded = isTimed(selection);
  const known = run.baseline && new KnownTraffic(run.baseline, commands.names.map(titleOfCommand), isBounded);
  const coverage = new Coverage(log, { known, isBounded });
  function test(moments: readonly Moment[]): Promise<void> {
    const deadline = new Deadline(recorder, coverage, timeLimitOf(selection));
    const filter = new Filter(selection, run.selection);
    const subjects = () => new CommandSubjects(instruments, coverage, moments, filter).all(deadline);
    return runSource(
      instruments,
      { ...offerOfTraffic(application), entriesLastFor: 'restart', coverage, subjects, deadline },
      selection.suites,
    );
  }
  return observing(instruments, () => withMoments(instruments, test));
}

export async function previewCommands(instruments: Instruments, suites: readonly Suite[]): Promise<readonly string[]> {
  if (instruments.commands.names.length === 0) return [];
  const planner = new Planner(offerOfTraffic(instruments.application));
  const rows = await withMoments(instruments, (moments) => describeCommands(instruments, moments, planner, suites));
  return rows.map(({ line }) => line);
}
