import { ONE_SNAPSHOT } from '../fixes.ts';
import { pieceOf } from '../pieces.ts';
import type { Rule } from './rule.ts';

export const tornRead: Rule<'torn-read'> = {
  check: 'correct-reads',
  title: ({ subject }) => `${subject} computes a number from two snapshots`,
  sentence: () => 'its response has a number that is right neither before nor after that request',
  cure: ONE_SNAPSHOT,
  traits: ({ violation }) => [violation.subject],
  damage: (occurrence) => [{ endpoint: occurrence.violation.subject, ...pieceOf(occurrence) }],
};
