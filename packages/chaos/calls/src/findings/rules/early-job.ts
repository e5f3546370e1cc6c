import { subjectsOf } from '../../instruments/effects/compare.ts';
import { operationsOf } from '../occurrence.ts';
import { atEach, pieceOf } from '../pieces.ts';
import type { Rule } from './rule.ts';

export const earlyJob: Rule<'early-job'> = {
  check: 'serial-order',
  title: ({ who, subject }) => `${who} queues the job ${subject} before its data is committed`,
  sentence: ({ raised, mismatch }) =>
    raised === undefined
      ? `the job has seen the old data, and leaves ${subjectsOf(mismatch)} wrong`
      : `the job raises ${raised}, and its queue gives it up`,
  cure: "Queue the job after the commit. In Django, use transaction.on_commit, or Celery's delay_on_commit.",
  hint: () => 'If production has no worker, and runs this job inside the request, accept this finding.',
  traits: (occurrence) => [...operationsOf(occurrence), occurrence.violation.subject],
  damage: (occurrence) => atEach(occurrence, pieceOf(occurrence, { table: `job ${occurrence.violation.subject}` })),
};
