import { describeHalf } from './half-done.ts';
import type { Rule } from './rule.ts';

export const halfDoneAcrossSystems: Rule<'half-done-across-systems'> = {
  check: 'across-systems',
  title: ({ who, what }) => `${who} fails between two steps, and leaves its change of ${what} unfinished`,
  sentence: describeHalf,
  cure: 'No transaction spans these steps. An outbox, or a job that finishes or undoes such requests, closes the gap.',
};
