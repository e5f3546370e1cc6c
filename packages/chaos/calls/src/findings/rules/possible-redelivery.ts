import { subjectsOf } from '../../instruments/effects/compare.ts';
import { INBOX } from '../fixes.ts';
import { quoted } from '../ignoring.ts';
import type { Rule } from './rule.ts';

export const possibleRedelivery: Rule<'possible-redelivery'> = {
  check: 'across-systems',
  title: ({ who, what }) => `a second delivery to ${who} would change ${what} again`,
  sentence: ({ mismatch }) => `the second delivery changes ${subjectsOf(mismatch)}`,
  cure: INBOX,
  hint: ({ endpoint }) =>
    `This request looks like a webhook, which its sender may deliver again. If no sender does, add this finding to "accept", or the endpoint ${quoted(endpoint)} to "skip".`,
};
