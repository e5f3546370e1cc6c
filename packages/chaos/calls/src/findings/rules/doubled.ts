import { namesOf } from '../../instruments/effects/compare.ts';
import { repeatedRun } from './repeated-run.ts';
import type { Rule } from './rule.ts';

export const doubled: Rule<'doubled'> = {
  check: 'at-most-once',
  title: ({ who, what }) => `${who} takes effect twice on ${what}`,
  sentence: ({ repeats }) => `the request takes effect twice on ${namesOf(repeats)}`,
  cure: 'A call without a response may have happened. Repeat it only if its receiver can tell the repeat, as by the same idempotency key.',
  // No call has failed, so the second run itself repeats the call.
  diagnose: ({ violation }) => (violation.comparedWith === 'after one run' ? { cure: repeatedRun.cure } : {}),
  ofCommand: ({ subject }) => ({ sentence: `with the next run, the command takes effect twice on ${subject}` }),
  mayHeal: true,
};
