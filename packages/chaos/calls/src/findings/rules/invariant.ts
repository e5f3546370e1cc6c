import { faultedCallOf, isRace, operationsOf } from '../occurrence.ts';
import { atEach, pieceOf } from '../pieces.ts';
import { adviceOnRace } from '../race-advice.ts';
import { lastChangeIn } from '../traits.ts';
import type { Rule } from './rule.ts';

export const invariant: Rule<'invariant'> = {
  check: 'invariant',
  title: ({ race }) => `the invariant breaks in ${race}`,
  sentence: ({ summary }) => `the command of "invariant" ${summary}`,
  cure: 'Make the writes that the invariant relates in one atomic step.',
  diagnose: (occurrence, { calls }) => (isRace(occurrence) ? { cure: adviceOnRace(occurrence, calls) } : {}),
  // The last change that has stayed marks the gap, whichever fault has opened it.
  traits: (occurrence) => [...operationsOf(occurrence), ...(isRace(occurrence) ? [] : lastChangeIn(occurrence))],
  damage: (occurrence) =>
    atEach(occurrence, pieceOf(occurrence, { table: faultedCallOf(occurrence) && lastChangeIn(occurrence)[0] })),
};
