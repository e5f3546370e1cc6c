import { pieceOf } from '../pieces.ts';
import type { Rule } from './rule.ts';

export const endlessKey: Rule<'endless-key'> = {
  check: 'no-leaks',
  title: ({ who }) => `${who} leaves a key without its expiry`,
  sentence: ({ subject }) => `the key ${subject} stays without its expiry`,
  cure: 'Write the key and its expiry in one step: SET with EX, a transaction, or a script.',
  traits: ({ violation }) => [violation.subject],
  damage: (occurrence) => [pieceOf(occurrence, { table: occurrence.violation.subject })],
  needsNewData: true,
};
