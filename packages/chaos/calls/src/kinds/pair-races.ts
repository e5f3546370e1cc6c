import { priorityOf } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import type { Context } from '../cases/context.ts';
import type { Pair } from '../cases/subject.ts';
import { NotServed } from '../harness/entry.ts';
import { callsOf } from '../harness/sampler.ts';
import { type Hold, holdsIn, type PairOutline } from '../races/holds.ts';
import { learnOrders, type Orders } from '../races/orders.ts';
import { raceOf } from '../races/race.ts';
import { brief } from '../trace/point.ts';
import type { AtCall, Kind } from './kind.ts';

const NO_HOLD_FITS =
  'they reach the server as one call, so no hold fits between them; send them one by one for the test';

/** @property pair its place among the pairs of the subject */
export type RaceSpec = AtCall<Hold & { pair: number }>;

export const specsOfPairs = (pairs: readonly PairOutline[]): readonly RaceSpec[] =>
  pairs.flatMap((one, pair) => {
    const { names, first, held: lanes, isVaried } = one;
    return holdsIn(one).map(({ rank, briefRank, isOfJobsLast, isDecisive, ...hold }) => {
      const { held, point, action, isBeforeJob } = hold;
      const quota = { of: `holds ${pair} ${isOfJobsLast ?? held}`, most: lanes.length === 1 ? 4 : 3 };
      return {
        call: `${names[held] === first ? '' : `(${names[held]}) `}${nameOfCall(point)}${action === 'hold' ? '' : ', before its commit'}`,
        fault: `with ${isBeforeJob ? 'the job of ' : ''}${names[1 - held]}`,
        pair,
        // A plain update is otherwise not held before its commit. Where it is the whole request, that is the one race to run.
        isFallback: action === 'hold-commit',
        ...hold,
        ...priorityOf(rank),
        ...(!isVaried && { whenBrief: priorityOf(briefRank, quota) }),
        // It runs even where the quota is used up.
        ...(isDecisive && { isAlways: true }),
      };
    });
  });

/** Leaves out a pair that has no time or no state. @param least so many are learnt whatever the time is */
export async function learnPairs(context: Context, pairs: AsyncIterable<Pair> | Iterable<Pair>, least = 0) {
  const { log } = context;
  const all: Orders[] = [];
  for await (const pair of pairs) {
    const what = pair.names.join(' against ');
    if (all.length >= least && !log.hasTimeToPlan(what)) continue;
    try {
      const why = await pair.whyNot?.();
      if (why === undefined) all.push(await learnOrders(context, pair));
      else log.leaveOut(what, why);
    } catch (thrown) {
      if (!(thrown instanceof NotServed && pair.isOptional)) throw thrown;
      log.leaveOut(what, thrown.message);
    }
  }
  return all;
}

export const pairRaces: Kind<RaceSpec, { pairs: readonly Orders[] }> = {
  name: 'pair-races',
  noun: 'races of two requests',
  description:
    'Holds a request after a call, or before an implicit commit, while its duplicate or another request on the same data runs.',
  suites: ['races'],
  needs: ['concurrency'],
  dependsOnState: true,
  async learn(context) {
    for (const call of callsOf(context.plain).filter(({ hasSeveralStatements }) => hasSeveralStatements))
      context.log.leaveOut(`races between the statements of "${brief(call)}"`, NO_HOLD_FITS);
    return { pairs: await learnPairs(context, context.subject.pairs(context.plain, context.sampler), 1) };
  },
  plan: ({ pairs }) => specsOfPairs(pairs),
  caseOf: (spec, context, { pairs }) => raceOf(context, pairs[spec.pair]!, spec),
};
