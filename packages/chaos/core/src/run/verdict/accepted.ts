import { suiteOf } from '../../experiment/define.ts';
import type { Experiment } from '../../experiment/experiment.ts';
import type { SafetyRules } from '../../safety/rules.ts';

/** The checks whose failure the user accepts in an experiment, each with the user's reason. */
export const acceptedIn = (given: {
  readonly experiment: Pick<Experiment, 'name'>;
  readonly rules: Pick<SafetyRules, 'accept'>;
}): ReadonlyMap<string, string> =>
  new Map(
    (given.rules.accept ?? [])
      .filter(
        (entry) => entry.in?.some((name) => [given.experiment.name, suiteOf(given.experiment)].includes(name)) ?? true,
      )
      .map(({ check, why }) => [check, why]),
  );
