import { subjectsOf } from '../../instruments/effects/compare.ts';
import type { Rule } from './rule.ts';

export const overlappingJobs: Rule<'overlapping-jobs'> = {
  check: 'serial-order',
  title: ({ who, what }) => `two overlapping runs of the job of ${who} leave a wrong state of ${what}`,
  sentence: ({ mismatch }) => `the two runs leave another state of ${subjectsOf(mismatch)} than one does`,
  cure: 'Claim the work in one conditional write before doing it, or make each step idempotent. Start a tick only after the last one has ended.',
};
