import { brief } from '../../instruments/trace/call.ts';
import { operationsOf } from '../occurrence.ts';
import { atEach, pieceOf } from '../pieces.ts';
import type { Rule } from './rule.ts';

export const openTransaction: Rule<'open-transaction'> = {
  check: 'no-leaks',
  title: ({ who }) => `${who} leaves a transaction open`,
  sentence: ({ last }) => `${last.from} leaves a transaction open on ${last.to}, after "${brief(last)}"`,
  cure: 'Roll back and release the connection on every path, as in a finally block.',
  traits: (occurrence) => [...operationsOf(occurrence), occurrence.violation.subject],
  damage: (occurrence) => atEach(occurrence, pieceOf(occurrence, { service: occurrence.violation.subject })),
  needsRestart: true,
};
