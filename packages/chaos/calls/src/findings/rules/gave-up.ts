import { pieceOf } from '../pieces.ts';
import type { Rule } from './rule.ts';

export const gaveUp: Rule<'gave-up'> = {
  check: 'keeps-trying',
  title: () => 'the application gives up when a starting dependency refuses its login',
  sentence: ({ failure }, sentenceOf) => sentenceOf(failure),
  cure: 'A starting server refuses logins. Try again after every failed attempt to connect, with a pause.',
  traits: ({ violation }) => [violation.subject],
  damage: (occurrence) => [pieceOf(occurrence, { service: occurrence.violation.subject })],
};
