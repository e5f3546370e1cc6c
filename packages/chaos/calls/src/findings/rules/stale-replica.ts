import { subjectsOf } from '../../instruments/effects/compare.ts';
import { operationsOf } from '../occurrence.ts';
import { atEach, pieceOf } from '../pieces.ts';
import type { Rule } from './rule.ts';

export const staleReplica: Rule<'stale-replica'> = {
  check: 'correct-reads',
  title: ({ who, subject }) => `${who} reads its own write to ${subject} from a replica`,
  sentence: ({ failure, mismatch }) =>
    failure === undefined
      ? `it has read the old data, so ${subjectsOf(mismatch)} is wrong`
      : `it has committed its write, and then fails with the status ${failure}`,
  cure: 'After a write, read from the primary for the rest of the request.',
  hint: () => 'If each commit waits until your replicas have applied it, accept this finding.',
  traits: (occurrence) => [...operationsOf(occurrence), occurrence.violation.subject],
  damage: (occurrence) => atEach(occurrence, pieceOf(occurrence, { table: occurrence.violation.subject })),
};
