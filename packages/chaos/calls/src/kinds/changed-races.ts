import { isSame } from '../instruments/trace/call.ts';
import type { Context } from './attempts/context.ts';
import { pairsOf, type RaceSpec, specsOfPairs } from './pair-races.ts';
import { type ChangedOrders, sentIn } from './races/changed-state.ts';
import type { Orders } from './races/orders.ts';
import { isStopped } from './races/probe.ts';

// This file is no kind. It has what `limit-races`, `missing-row-races` and `flag-races` need of `pair-races`.

/** Their races follow those from the test's own state, so that a bug which both show is told without a change. */
const FIRST_RANK = 4;
const MOST_HOLDS = 2;

/** The pair of the entry with its duplicate, where the test's own state lets both through. */
export async function uncheckedDuplicateOf(context: Context): Promise<Orders | undefined> {
  if (context.subject.data === undefined) return undefined;
  const [duplicate] = await pairsOf(context);
  return duplicate === undefined || isStopped(sentIn(duplicate, 1)) ? undefined : duplicate;
}

/** The hold after the check comes first. The other holds have mostly run from the test's own state. */
export function specsOfChanged(all: readonly ChangedOrders[]): readonly RaceSpec[] {
  return specsOfPairs(all).map(({ whenBrief, isAlways: _, ...spec }) => {
    const { check, names } = all[spec.pair]!;
    const isCheck = check !== undefined && spec.action === 'hold' && isSame(spec.point, check);
    const { rank, isEquivalent } = { ...spec, ...whenBrief };
    return {
      ...spec,
      rank: isCheck ? FIRST_RANK : FIRST_RANK + 1 + rank,
      isEquivalent: !isCheck && isEquivalent === true,
      quota: { of: `holds with ${names[1]}`, most: MOST_HOLDS },
    };
  });
}
