import { ONE_SNAPSHOT } from '../fixes.ts';
import { pieceOf } from '../pieces.ts';
import type { Rule } from './rule.ts';

export const mixedRead: Rule<'mixed-read'> = {
  check: 'clean-responses',
  title: ({ subject }) => `${subject} mixes an old and a new state`,
  sentence: () => 'its response mixes the states before and after that request',
  cure: ONE_SNAPSHOT,
  traits: ({ violation }) => [violation.subject],
  damage: (occurrence) => [{ endpoint: occurrence.violation.subject, ...pieceOf(occurrence) }],
};
