import { faultedCallOf, isRace, operationsOf } from '../occurrence.ts';
import { atEach, pieceOf } from '../pieces.ts';
import { lastChangeIn } from '../traits.ts';
import type { Rule } from './rule.ts';

export const invariant: Rule<'invariant'> = {
  check: 'invariant',
  consequence: 'data',
  title: ({ race }) => `the invariant breaks in ${race}`,
  sentence: ({ summary }) => `the command of "invariant" ${summary}`,
  cure: 'Check the condition and make the change in one transaction, under a lock or a constraint.',
  // The last change that has stayed marks the gap, whichever fault has opened it.
  traits: (occurrence) => [...operationsOf(occurrence), ...(isRace(occurrence) ? [] : lastChangeIn(occurrence))],
  damage: (occurrence) =>
    atEach(occurrence, pieceOf(occurrence, { table: faultedCallOf(occurrence) && lastChangeIn(occurrence)[0] })),
};
