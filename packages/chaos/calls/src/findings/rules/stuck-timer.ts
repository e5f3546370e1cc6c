import { brief } from '../../instruments/trace/call.ts';
import { pieceOf } from '../pieces.ts';
import type { Rule } from './rule.ts';

export const stuckTimer: Rule<'stuck-timer'> = {
  check: 'serves-again',
  title: ({ failure }) => `a timer stops working when ${failure}`,
  sentence: ({ lacking }) => `afterwards the timer never carries out "${brief(lacking)}" again`,
  cure: 'Schedule the next tick and clear its flag on every path, or let the flag expire. If it expires later, state promises.within.',
  traits: ({ violation }) => [violation.subject],
  damage: (occurrence) => [pieceOf(occurrence, { table: occurrence.violation.subject })],
  mayHeal: true,
  needsRestart: true,
};
