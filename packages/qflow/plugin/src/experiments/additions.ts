import type { Checker } from '@qflow/checkers';
import { type Experiment, experiment, startOf, type TimelineEntry } from '@qflow/core';

type Changes = { readonly [Key in keyof Experiment]?: Experiment[Key] | undefined };

/** Qflow's part in a common experiment. Each key replaces the common one, and `undefined` removes it. */
interface Additions extends Changes {
  /** Checks of Qflow's own events, beside the common checks. */
  readonly alsoChecks?: readonly Checker[];
}

/** By the name of a common experiment. */
export type AdditionsByName = Readonly<Record<string, (common: Experiment) => Additions>>;

/** The time for which a leader may be silent before the others replace it, as Qflow ships. */
export const viewTimeoutMs = 400;

export function withAdditions(common: Experiment, { alsoChecks = [], ...changes }: Additions): Experiment {
  const { checks } = { ...common, ...changes } as Experiment;
  // The first check that fails names the failure, so causes come before the bounds on time that they break.
  const place = checks.findIndex(({ timing, name }) => timing === true || name === 'completed-operations');
  const all = { ...common, ...changes, fittedTo: undefined, checks: checks.toSpliced(place, 0, ...alsoChecks) };
  return experiment(Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined)) as never);
}

/** The entry's victim stops itself at a failpoint, from the entry's time on, and gets the fault there. */
export const atFailpoint = (event: string, entry: TimelineEntry): TimelineEntry => ({
  ...entry,
  starts: { afterMs: startOf(entry), when: { event, nth: 1 } },
  orAtOnce: true,
});
