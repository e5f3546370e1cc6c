import { brief } from '../../instruments/trace/call.ts';
import { pieceOf } from '../pieces.ts';
import type { Rule } from './rule.ts';

export const pausedTimer: Rule<'paused-timer'> = {
  check: 'across-systems',
  title: ({ failure }) => `a timer waits for its own lease when ${failure}`,
  sentence: ({ lacking }) => `afterwards its own lease keeps the timer from "${brief(lacking)}"`,
  cure: 'The timer waits for its own lease to expire. Check that its work may pause for so long.',
  traits: ({ violation }) => [violation.subject],
  damage: (occurrence) => [pieceOf(occurrence, { table: occurrence.violation.subject })],
  mayHeal: true,
  needsRestart: true,
};
