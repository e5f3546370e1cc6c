import { operationsOf } from '../occurrence.ts';
import { atEach, pieceOf } from '../pieces.ts';
import type { Rule } from './rule.ts';

export const poolDeadlock: Rule<'pool-deadlock'> = {
  check: 'serves-again',
  title: ({ who, subject }) => `a burst of ${who} deadlocks the pool of ${subject}`,
  sentence: ({ waiting, subject }) =>
    `${waiting} requests each hold a connection to ${subject}, and wait for a second one`,
  cure: 'Make all queries of a request on the connection that it holds, and give the wait for a connection a timeout.',
  traits: (occurrence) => [...operationsOf(occurrence), occurrence.violation.subject],
  damage: (occurrence) => atEach(occurrence, pieceOf(occurrence, { service: occurrence.violation.subject })),
  needsRestart: true,
};
