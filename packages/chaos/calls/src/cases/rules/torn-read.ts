import type { Compared } from '../alarm.ts';
import { ONE_SNAPSHOT } from '../findings/fixes.ts';
import { pieceOf } from '../findings/pieces.ts';
import type { Rule } from './rule.ts';

declare module '../alarm.ts' {
  interface Evidence {
    'torn-read': Compared;
  }
}

export const tornRead: Rule<'torn-read'> = {
  check: 'correct-reads',
  consequence: 'data',
  title: ({ subject }) => `${subject} computes a number from two snapshots`,
  sentence: () => 'its response has a number that is right neither before nor after that request',
  cure: ONE_SNAPSHOT,
  traits: ({ alarm }) => [alarm.subject],
  damage: (sighting) => [{ endpoint: sighting.alarm.subject, ...pieceOf(sighting) }],
};
