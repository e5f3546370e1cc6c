import { brief } from '../../instruments/trace/call.ts';
import { pieceOf } from '../pieces.ts';
import type { Rule } from './rule.ts';

export const stalledWork: Rule<'stalled-work'> = {
  check: 'across-systems',
  title: ({ subject }) => `other work stalls while ${subject} does not answer`,
  sentence: ({ stalled }) => `"${brief(stalled)}" of another request waits until that call ends`,
  cure: 'Give this call a timeout, and keep other work out of the queue or the lock in which it waits.',
  traits: ({ violation }) => [violation.subject],
  damage: (occurrence) => [pieceOf(occurrence, { service: occurrence.violation.subject })],
};
