import { atEach, pieceOf } from '../findings/pieces.ts';
import { faultedCallOf, isRace, operationsOf } from '../findings/sighting.ts';
import { lastChangeIn } from '../findings/traits.ts';
import type { Rule } from './rule.ts';

declare module '../alarm.ts' {
  interface Evidence {
    invariant: { summary: string };
  }
}

export const invariant: Rule<'invariant'> = {
  check: 'invariant',
  consequence: 'data',
  title: ({ race }) => `the invariant breaks in ${race}`,
  sentence: ({ summary }) => `the command of "invariant" ${summary}`,
  cure: 'Check the condition and make the change in one transaction, under a lock or a constraint.',
  // The last change that has stayed marks the gap, whichever fault has opened it.
  traits: (sighting) => [...operationsOf(sighting), ...(isRace(sighting) ? [] : lastChangeIn(sighting))],
  damage: (sighting) =>
    atEach(sighting, pieceOf(sighting, { table: faultedCallOf(sighting) && lastChangeIn(sighting)[0] })),
};
