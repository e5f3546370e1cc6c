import type { Attempt, Rerun, RerunOptions } from '../../cases/case.ts';
import type { Execution } from '../../instruments/harness/execution.ts';
import type { Reference } from '../../instruments/harness/reference.ts';
import { firstSampleOf } from '../../instruments/harness/reference.ts';
import { isSameTable } from '../../instruments/trace/call.ts';
import type { Context } from './context.ts';
import { graderIn } from './judged.ts';
import { tentatively } from './tentatively.ts';

/**
 * @param references the runs without a race or a fault that the case is compared with
 * @param attempt must take no further reference, since one under a repair would mislead later cases
 */
export function rerunOf(
  context: Context,
  references: readonly [Reference, ...Reference[]],
  attempt: (options: RerunOptions) => Promise<Attempt | null>,
): Rerun {
  async function endsAsUsual(reference: Reference, execution: Execution): Promise<boolean> {
    const { sampler } = context;
    const { replies, facts } = await sampler.repeat(reference, execution);
    const usual = sampler.effectOf(reference);
    return (
      firstSampleOf(reference).replies.every((reply, lane) => reply?.code === replies[lane]?.code) &&
      graderIn(context, { after: 'race', outcomes: [usual] }).matches(usual, sampler.linesOf(facts))
    );
  }

  async function keepsReference(reference: Reference, prepare: RerunOptions['prepare']): Promise<boolean> {
    const execution = await context.sampler.begin(reference.scenario);
    await using _ = await prepare?.();
    return await endsAsUsual(reference, execution);
  }

  return {
    scenario: references[0].scenario,
    countChangedRows: (table) =>
      firstSampleOf(references[0]).facts.filter(
        ({ kind, subject }) => kind === 'changed' && isSameTable(subject, table),
      ).length,
    async relearn() {
      for (const reference of references) await context.sampler.extend(reference, 1);
    },
    attempt: async (options) => (await tentatively(context, () => attempt(options), false)) ?? null,
    async keepsReferences(prepare) {
      for (const reference of references.filter(({ mirrors }) => mirrors === undefined))
        if (!(await tentatively(context, () => keepsReference(reference, prepare), false))) return false;
      return true;
    },
  };
}
