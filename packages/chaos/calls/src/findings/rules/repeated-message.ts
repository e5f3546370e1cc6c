import { namesOf } from '../../instruments/effects/compare.ts';
import type { Rule } from './rule.ts';

export const repeatedMessage: Rule<'repeated-message'> = {
  check: 'across-systems',
  title: ({ who, what }) => `${who} calls ${what} twice`,
  sentence: ({ repeats }) => `${namesOf(repeats)} is called twice`,
  cure: 'Send an idempotency key if the receiver must not see it twice. The promise "once" makes this a failure.',
  ofCommand: ({ subject }) => ({ sentence: `with the next run, ${subject} is called twice` }),
};
