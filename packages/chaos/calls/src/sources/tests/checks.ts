import { type Checker, inconclusive, pass } from '@qflow/checkers';
import { valuesOfEvents } from '@qflow/core';

export const FAILED_TESTS_EVENT = 'own-tests-failed';

export const testsPass: Checker = {
  name: 'tests-pass',
  meaning: "The project's own tests pass. A test that fails may not have sent all its requests.",
  check(history) {
    const [why] = valuesOfEvents<{ readonly why: string }>(history, FAILED_TESTS_EVENT);
    return why === undefined ? pass() : inconclusive(why.why);
  },
};
