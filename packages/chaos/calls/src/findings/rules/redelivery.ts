import { subjectsOf } from '../../instruments/effects/compare.ts';
import { INBOX } from '../fixes.ts';
import type { Rule } from './rule.ts';

export const redelivery: Rule<'redelivery'> = {
  check: 'at-most-once',
  title: ({ who, what }) => `a second delivery to ${who} changes ${what} again`,
  sentence: ({ mismatch }) => `the second delivery changes ${subjectsOf(mismatch)}`,
  cure: INBOX,
  cureOfCall:
    'Its queue may deliver this task again. Store that its work is done, in the transaction of that work, and let a second run check that.',
};
