import { CaseRunner } from '../engine/run-cases.ts';
import { abilitiesOfServer } from '../engine/source.ts';
import { type Instruments, observing } from '../instruments/harness/instruments.ts';
import { Sampler } from '../instruments/harness/sampler.ts';
import { listMasks } from '../instruments/visibility/masked.ts';
import { budgets } from '../kinds/attempts/budget.ts';
import { kindsOfStart } from '../kinds/catalogue.ts';
import { casesOf, outlineOf, type Suite } from '../kinds/kind.ts';
import { FIELDS_OF_ATTEMPT } from '../kinds/start/oracle.ts';
import { Planner } from '../plan/planner.ts';
import { entriesOf } from './operations/entries.ts';

/** Runs the cases of the first start. It has no entry, so it needs neither a profile nor later phases. */
export function testStart(instruments: Instruments, suite: Suite): Promise<void> {
  const { run, application, log, learnt } = instruments;
  // These experiments are asked for by name, and state their needs before the run.
  const abilities = { ...abilitiesOfServer(application), deployments: true } as const;
  const planner = new Planner({ abilities, budget: budgets.thorough }, run.selection, log);
  const runner = new CaseRunner(instruments);
  const sampler = new Sampler(instruments);
  const context = { ...instruments, sampler, entry: entriesOf(instruments).find(({ parent }) => !parent) };
  sampler.masks.hideFields(FIELDS_OF_ATTEMPT);
  async function work(): Promise<void> {
    for (const kind of planner.kindsOf(kindsOfStart, [suite]))
      await runner.run(context, planner.select(await casesOf(kind, context, outlineOf(application, 'the start', []))));
    runner.ledger.verifySelection(run.selection);
    listMasks(context);
  }
  return observing(instruments, work, learnt.isSilent());
}
