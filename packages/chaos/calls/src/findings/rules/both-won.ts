import { operationsOf } from '../occurrence.ts';
import type { Phrases } from '../phrases.ts';
import { atEach } from '../pieces.ts';
import type { Rule } from './rule.ts';

const title = ({ race }: Phrases): string => `${race} tells both clients that they were first`;

export const bothWon: Rule<'both-won'> = {
  check: 'serial-order',
  title,
  sentence: () =>
    'both got the response of the first, although one after the other the second gets another and changes nothing',
  cure: 'Put the condition into the write, and respond by the number of rows affected.',
  diagnose: ({ violation }, phrases) =>
    violation.isDataRight ? { title: `${title(phrases)}, and the data is right` } : {},
  traits: operationsOf,
  damage: (occurrence) => atEach(occurrence, { kind: 'extra success' }),
};
