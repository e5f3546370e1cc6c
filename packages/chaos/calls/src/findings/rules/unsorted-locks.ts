import { brief } from '../../instruments/trace/call.ts';
import { pieceOf } from '../pieces.ts';
import type { Rule } from './rule.ts';

export const unsortedLocks: Rule<'unsorted-locks'> = {
  check: 'clean-responses',
  title: ({ who, subject }) => `${who} locks several rows of ${subject} in an order that nothing sorts`,
  sentence: ({ lock, source }) =>
    `one transaction repeats "${brief(lock)}" in the order of its rows of ${source}, so two with the same rows in another order would deadlock`,
  cure: 'Sort the rows by their id before you lock them.',
  traits: ({ violation }) => [violation.subject, violation.source, violation.lock.shape],
  damage: (occurrence) => [pieceOf(occurrence, { table: occurrence.violation.subject })],
};
