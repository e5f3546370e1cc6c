import { type Alarm, type Compared, shownByReads } from '../../cases/violation.ts';
import { mismatchOf, missingIn, subjectsOf } from '../../instruments/effects/compare.ts';
import { LOCK_THE_ROW, ONE_TRANSACTION } from '../fixes.ts';
import { faultedLane, isRace, operationsOf, requestIn, type Sighting } from '../occurrence.ts';
import { atEach, pieceOf } from '../pieces.ts';
import type { Rule } from './rule.ts';

const shownTables = (alarm: Alarm): string => subjectsOf(mismatchOf(shownByReads(alarm)));
const faultedName = (sighting: Sighting): string => requestIn(sighting, faultedLane(sighting))?.name ?? '';

declare module '../../cases/violation.ts' {
  interface Evidence {
    'stale-read': Compared & { after: 'race' | 'success' | 'failure' };
  }
}

export const staleRead: Rule<'stale-read'> = {
  check: 'correct-reads',
  consequence: 'data',
  title: ({ who }) => `a read shows old data after ${who}`,
  sentence(alarm) {
    const { after, mismatch } = alarm;
    if (shownByReads(alarm).length > 0)
      return `${subjectsOf(mismatch)} shows a state of ${shownTables(alarm)} that no sound outcome has`;
    return {
      race: `the stored data is right, and ${subjectsOf(mismatch)} does not show it`,
      success: `the request was acknowledged and is stored, but ${missingIn(mismatch)} does not show it`,
      failure: `nothing is stored, and yet ${subjectsOf(mismatch)} has changed`,
    }[after];
  },
  cure: 'Change the cache only after the commit, and never put an older version over a newer one. If entries may be stale until they expire, state promises.within.',
  diagnose(sighting, { race }) {
    if (shownByReads(sighting.alarm).length === 0) return {};
    return {
      title: `${race} leaves a wrong state of ${shownTables(sighting.alarm)}, which a read shows`,
      cure: isRace(sighting) ? LOCK_THE_ROW : ONE_TRANSACTION,
    };
  },
  traits: (sighting) => [...operationsOf(sighting), sighting.alarm.after, faultedName(sighting)],
  damage: (sighting) => [
    { ...pieceOf(sighting), endpoint: faultedName(sighting) },
    ...atEach(sighting, pieceOf(sighting)),
  ],
  isOfData: true,
  mayHeal: true,
};
