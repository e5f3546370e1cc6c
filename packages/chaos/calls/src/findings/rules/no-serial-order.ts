import { subjectsOf } from '../../instruments/effects/compare.ts';
import { withPlaceholders } from '../../instruments/effects/names.ts';
import type { Occurrence } from '../occurrence.ts';
import type { Phrases } from '../phrases.ts';
import { adviceOnRace, ONE_AT_A_TIME } from '../race-advice.ts';
import { countsTwice, stoppingTableIn } from '../second-effect.ts';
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
  title: ({ race, what }) => `${race} leaves a wrong state of ${what}`,
  sentence: ({ mismatch }) => `no serial order leaves this state of ${subjectsOf(mismatch)}`,
  cure: ONE_AT_A_TIME,
  diagnose(occurrence, phrases) {
    const { race, what } = phrases;
    if (isLaggingCount(occurrence)) return laggingCount(what, race);
    const revived = revivedIn(occurrence);
    if (revived !== undefined)
      return {
        title: `${race} brings a deleted row of ${revived} back`,
        cure: 'The save finds no row, and inserts it again. Let it only update.',
      };
    if (occurrence.violation.isMerge)
      return {
        title: `${race} merges both changes of ${what}, and loses none`,
        cure: 'If a request has to replace the whole row, let it write all its columns.',
      };
    return { ...titleByDamage(occurrence, phrases), cure: adviceOnRace(occurrence, phrases.calls) };
  },
};

function titleByDamage(occurrence: Occurrence, { race, both, what }: Phrases): Partial<Diagnosis> {
  const damage = wrongRowsIn(occurrence);
  if (countsTwice(occurrence)) return { title: `a write of ${what} counts twice in ${race}` };
  const checked = stoppingTableIn(occurrence);
  if (checked !== undefined)
    return { title: `${both} take effect, although only one may pass the check of ${withPlaceholders(checked)}` };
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
