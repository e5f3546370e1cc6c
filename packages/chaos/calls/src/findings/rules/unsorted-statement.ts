import { brief } from '../../instruments/trace/call.ts';
import { pieceOf } from '../pieces.ts';
import { curesOfDeadlock } from './error-in-race.ts';
import type { Rule } from './rule.ts';

export const unsortedStatement: Rule<'unsorted-statement'> = {
  check: 'clean-responses',
  title: ({ subject }) =>
    `one statement locks several rows of ${subject} in no fixed order, and can deadlock with itself`,
  sentence: ({ statement }) => `the two runs of "${brief(statement)}" deadlocked`,
  cure: curesOfDeadlock.stored,
  // Only the first endpoint that sends the statement gets its case.
  traits: ({ violation }) => [violation.subject, violation.statement.shape],
  damage: (occurrence) => [pieceOf(occurrence, { table: occurrence.violation.subject })],
};
