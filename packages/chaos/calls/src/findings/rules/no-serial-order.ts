import { subjectsOf } from '../../instruments/effects/compare.ts';
import { fixOfRace, LOCK_THE_ROW } from '../fixes.ts';
import type { Occurrence } from '../occurrence.ts';
import type { Phrases } from '../phrases.ts';
import {
  isDoubled,
  isLaggingCount,
  isLostUpdate,
  isOrphaned,
  lastWriter,
  revivedIn,
  wrongRowsIn,
} from '../wrong-rows.ts';
import type { Diagnosis, Rule } from './rule.ts';

export const noSerialOrder: Rule<'no-serial-order'> = {
  check: 'serial-order',
  consequence: 'data',
  title: ({ race, what }) => `${race} leaves a wrong state of ${what}`,
  sentence: ({ mismatch }) => `no serial order leaves this state of ${subjectsOf(mismatch)}`,
  cure: LOCK_THE_ROW,
  diagnose(occurrence, phrases) {
    const { race, what } = phrases;
    if (isLaggingCount(occurrence)) return laggingCount(what, race);
    const revived = revivedIn(occurrence);
    if (revived !== undefined)
      return {
        title: `${race} brings a deleted row of ${revived} back`,
        cure: 'The save finds no row, and inserts it again. Let it only update, or lock the row when you read it (SELECT … FOR UPDATE).',
      };
    if (occurrence.violation.isMerge)
      return {
        title: `${race} merges both changes of ${what}, and loses none`,
        cure: 'If a request has to replace the whole row, lock the row before reading it (SELECT … FOR UPDATE).',
      };
    return { ...titleByDamage(occurrence, phrases), ...fixOfRace(occurrence) };
  },
  isNote: ({ isMerge }) => isMerge === true,
  isOfData: true,
};

function titleByDamage(occurrence: Occurrence, { race, what }: Phrases): Partial<Diagnosis> {
  const damage = wrongRowsIn(occurrence);
  if (isLostUpdate(damage)) return { title: `${lastWriter(occurrence)} loses a concurrent update of ${what}` };
  if (isOrphaned(occurrence)) return { title: `${race} leaves an orphan in ${what}` };
  if (isDoubled(occurrence) && !occurrence.requests?.some(({ isOfOtherActor }) => isOfOtherActor))
    return { title: `${lastWriter(occurrence)} inserts a duplicate into ${what} in a race` };
  const kinds = [...new Set(damage.map(({ kind }) => kind))].join();
  if (kinds === 'extra') return { title: `${race} writes ${what} once too often` };
  return kinds === 'missing' ? { title: `${race} loses a row of ${what}` } : {};
}

export function laggingCount(count: string, occasion: string): Partial<Diagnosis> {
  return {
    title: `the count ${count} lags behind its rows after ${occasion}`,
    cure: 'The next request counts anew. For an exact count, change it by one in the transaction that changes the rows.',
  };
}
