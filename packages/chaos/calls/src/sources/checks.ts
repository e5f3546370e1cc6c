import { type Checker, fail, inconclusive, pass } from '@qflow/checkers';
import {
  ENDPOINTS_TESTED,
  endpointsIn,
  hasVerdict,
  unitsOf,
  valuesOfEvents,
  WHOLE_TRAFFIC,
  whyUntested,
} from '@qflow/core';
import { AFFECTED_EVENT, type Affected } from '../instruments/harness/since.ts';
import { isOfPart, isWanted, type Selection } from '../plan/selection.ts';
import { WARNING_EVENT } from './traffic/recorder/record.ts';

export const FAILED_TESTS_EVENT = 'own-tests-failed';

export const testsPass: Checker = {
  name: 'tests-pass',
  meaning: "The project's own tests pass. A test that fails may not have sent all its requests.",
  check(history) {
    const [why] = valuesOfEvents<{ readonly why: string }>(history, FAILED_TESTS_EVENT);
    return why === undefined ? pass() : inconclusive(why.why);
  },
};

export const wholeTraffic: Checker = {
  name: WHOLE_TRAFFIC,
  meaning:
    'The command of "traffic" succeeds, and all its requests are recorded. Otherwise the run is inconclusive, unless "accept" has this check.',
  onlyWarns: true,
  isFinalOnceFailed: true,
  advice: () =>
    'The command gets PATH, HOME and "traffic.env", and its requests pass one at a time. If it may fail, add { check: whole-traffic, why: … } to "accept".',
  check(history) {
    const [warning] = valuesOfEvents<string>(history, WARNING_EVENT);
    return warning === undefined ? pass() : fail(warning, []);
  },
};

export const endpointsTested = (selection: Selection, source = 'traffic'): Checker => ({
  name: ENDPOINTS_TESTED,
  meaning:
    source === 'commands'
      ? 'Each selected command has a verdict, unless the baseline file names it.'
      : `Each path of the selected write endpoints has a verdict, unless "${source}.skip" or the baseline file names it.`,
  check(history) {
    const why = whyUntested(endpointsIn(history), source);
    if (why !== undefined) return inconclusive(why);
    const all = endpointsIn(history)
      .filter(({ requests }) => requests > 0)
      .flatMap(unitsOf);
    const wanted = all.filter(({ name }) => isWanted(selection, name));
    const [affected] = valuesOfEvents<Affected>(history, AFFECTED_EVENT);
    if (affected && !all.some(hasVerdict) && (wanted.length > 0 || all.length === 0)) {
      if (!affected.isWhole)
        return inconclusive(`the ${source} did not run to a good end, so the changed code may have been missed`);
      // A full run would have no case for the others either.
      const isDue = ({ name, cause, isKnown }: (typeof all)[number]): boolean =>
        affected.names.includes(name) && !isKnown && cause !== 'skip' && cause !== 'no-case';
      if (!wanted.some(isDue)) return pass();
    }
    // In a bounded run, a path without a race is skipped although its faults have run.
    if (all.some(({ outcome, cause, cases }) => outcome === 'skipped' && cause === 'no-race' && cases > 0))
      return pass();
    if (all.some(hasVerdict) || wanted.some(({ name, cause }) => cause !== 'skip' && !isOfPart(selection, name)))
      return pass();
    return inconclusive(
      all.length > 0 && wanted.length === 0
        ? `--endpoint matches none of the endpoints, such as "${all[0]!.name}"; --try lists them`
        : 'no endpoint was tested, since no case ran',
    );
  },
});
