import type { Compared, SecondSuccess } from '../alarm.ts';
import type { Phrases } from '../findings/phrases.ts';
import { atEach } from '../findings/pieces.ts';
import { operationsOf } from '../findings/sighting.ts';
import type { Rule } from './rule.ts';

const title = ({ race }: Phrases): string => `${race} tells both clients that they were first`;

declare module '../alarm.ts' {
  interface Evidence {
    'both-won': Compared & SecondSuccess;
  }
}

export const bothWon: Rule<'both-won'> = {
  check: 'serial-order',
  consequence: 'data',
  title,
  sentence: () =>
    'both got the response of the first, although one after the other the second gets another and changes nothing',
  cure: 'Put the condition into the write, and respond by the number of rows affected.',
  diagnose: ({ alarm }, phrases) =>
    alarm.isDataRight ? { title: `${title(phrases)}, and the data is right`, consequence: 'other' } : {},
  isNote: ({ isHarmless }) => isHarmless,
  traits: operationsOf,
  damage: (sighting) => atEach(sighting, { kind: 'extra success' }),
};
