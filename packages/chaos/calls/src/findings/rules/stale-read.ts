import { shownByReads, type Violation } from '../../cases/violation.ts';
import { mismatchOf, missingIn, subjectsOf } from '../../instruments/effects/compare.ts';
import { fixOfSeparateWrites } from '../fixes.ts';
import { faultedLane, isRace, type Occurrence, operationsOf, requestIn } from '../occurrence.ts';
import { atEach, pieceOf } from '../pieces.ts';
import { adviceOnRace } from '../race-advice.ts';
import type { Rule } from './rule.ts';

const shownTables = (violation: Violation): string => subjectsOf(mismatchOf(shownByReads(violation)));
const faultedName = (occurrence: Occurrence): string => requestIn(occurrence, faultedLane(occurrence))?.name ?? '';

export const staleRead: Rule<'stale-read'> = {
  check: 'correct-reads',
  title: ({ who }) => `a read shows old data after ${who}`,
  sentence(violation) {
    const { after, mismatch } = violation;
    if (shownByReads(violation).length > 0)
      return `${subjectsOf(mismatch)} shows a state of ${shownTables(violation)} that no sound outcome has`;
    return {
      race: `the stored data is right, and ${subjectsOf(mismatch)} does not show it`,
      success: `the request was acknowledged and is stored, but ${missingIn(mismatch)} does not show it`,
      failure: `nothing is stored, and yet ${subjectsOf(mismatch)} has changed`,
    }[after];
  },
  cure: 'Change the cache only after the commit, and never put an older version over a newer one. If entries may be stale until they expire, state promises.within.',
  diagnose(occurrence, { race, calls }) {
    if (occurrence.violation.eviction !== undefined)
      return {
        title: `${faultedName(occurrence)} changes the cache before its commit, so ${occurrence.violation.subject} stays stale`,
      };
    if (shownByReads(occurrence.violation).length === 0) return {};
    return {
      title: `${race} leaves a wrong state of ${shownTables(occurrence.violation)}, which a read shows`,
      cure: isRace(occurrence) ? adviceOnRace(occurrence, calls) : fixOfSeparateWrites(occurrence).cure,
    };
  },
  traits: (occurrence) => [...operationsOf(occurrence), occurrence.violation.after, faultedName(occurrence)],
  damage: (occurrence) => [
    { ...pieceOf(occurrence), endpoint: faultedName(occurrence) },
    ...atEach(occurrence, pieceOf(occurrence)),
  ],
  mayHeal: true,
};
