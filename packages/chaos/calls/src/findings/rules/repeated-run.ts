import type { Compared } from '../../cases/violation.ts';
import { namesOf } from '../../instruments/effects/compare.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import type { Rule } from './rule.ts';

declare module '../../cases/violation.ts' {
  interface Evidence {
    'repeated-run': Compared & { repeats: readonly Line[] };
  }
}

export const repeatedRun: Rule<'repeated-run'> = {
  check: 'across-systems',
  consequence: 'minor',
  title: ({ who, what }) => `a second run of ${who} calls ${what} again`,
  sentence: ({ repeats }) => `${namesOf(repeats)} is called again`,
  cure: 'Store that the work is done, so that a second run skips it, or send an idempotency key.',
  isOfData: true,
};
