import { pieceOf } from '../pieces.ts';
import type { Rule } from './rule.ts';

export const foreignRead: Rule<'foreign-read'> = {
  check: 'correct-reads',
  title: ({ subject }) => `the read of ${subject} shows another item`,
  sentence: ({ subject }) => `the read of ${subject} showed another item in place of its own`,
  cure: 'Keep the data of a request out of shared variables, put the whole id into each cache key, and discard a connection with an unread response.',
  traits: ({ violation }) => [violation.subject],
  damage: (occurrence) => [{ endpoint: occurrence.violation.subject, ...pieceOf(occurrence) }],
  needsRestart: true,
};
