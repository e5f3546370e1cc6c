import { namesOf } from '../../instruments/effects/compare.ts';
import type { Rule } from './rule.ts';

export const repeatedRun: Rule<'repeated-run'> = {
  check: 'across-systems',
  title: ({ who, what }) => `a second run of ${who} calls ${what} again`,
  sentence: ({ repeats }) => `${namesOf(repeats)} is called again`,
  cure: 'Store that the work is done, so that a second run skips it, or send an idempotency key.',
};
