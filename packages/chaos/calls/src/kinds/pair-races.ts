import { groupsOf } from '@qflow/core';
import { minBy } from 'es-toolkit';
import { priorityOf } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import type { Pair } from '../cases/subject.ts';
import { NotServed } from '../instruments/harness/entry.ts';
import { callsOf } from '../instruments/harness/reference.ts';
import { brief, type Call } from '../instruments/trace/call.ts';
import { type Context, once } from './attempts/context.ts';
import type { AtCall, Kind } from './kind.ts';
import { notingDamage } from './races/damaged-tables.ts';
import { type Hold, holdsIn, type PairOutline } from './races/holds.ts';
import { learnOrders, type Orders } from './races/orders.ts';
import { raceInAnyProcesses } from './races/two-processes.ts';

const NO_HOLD_FITS =
  'they reach the server as one call, so no hold fits between them; send them one by one for the test';

/** That of other holds before a commit. */
const ONLY_RACE_RANK = 3;

/** @property pair its place among the pairs of the subject */
export type RaceSpec = AtCall<Hold & { pair: number }>;

function specOf({ names, first }: PairOutline, pair: number, hold: Hold) {
  const { held, point, action, isBeforeJob } = hold;
  return {
    call: `${names[held] === first ? '' : `(${names[held]}) `}${nameOfCall(point)}${action === 'hold' ? '' : ', before its commit'}`,
    fault: `with ${isBeforeJob ? 'the job of ' : ''}${names[1 - held]}`,
    pair,
    ...hold,
  };
}

export const specsOfPairs = (pairs: readonly PairOutline[]): readonly RaceSpec[] =>
  pairs.flatMap((one, pair) => {
    const { held: lanes, isVaried } = one;
    return holdsIn(one).map(({ rank, briefRank, isOfJobsLast, isDecisive, ...hold }) => {
      const quota = { of: `holds ${pair} ${isOfJobsLast ?? hold.held}`, most: lanes.length === 1 ? 4 : 3 };
      return {
        ...specOf(one, pair, hold),
        ...priorityOf(rank),
        ...(!isVaried && { whenBrief: priorityOf(briefRank, quota) }),
        // It runs even where the quota is used up.
        ...(isDecisive && { isAlways: true }),
      };
    });
  });

/** A procedure, or a text with several transactions. It has checked, written and committed before any hold. */
const hidesRaces = ({ hasSeveralStatements, isDurable }: Call): boolean => hasSeveralStatements === true && isDurable;

const isOwnRace = ({ pair, action, point }: RaceSpec): boolean =>
  pair === 0 && (action === 'hold-commit' || !hidesRaces(point));

/**
 * The one race of an entry that is a single atomic call, for which a brief budget has no hold. SQL waits before its commit, so that
 * the duplicate meets the old rows. Any other call waits for its response. Undefined where that would show nothing.
 */
function onlyRaceOf(pair: PairOutline, specs: readonly RaceSpec[]): RaceSpec | undefined {
  const calls = pair.calls[0];
  const point = calls.find((one) => one.canHoldCommit && !one.isPoll && (one.isDurable || one.mayWrite));
  if (point === undefined) return calls.some(hidesRaces) ? undefined : specs.find(({ isEquivalent }) => !isEquivalent);
  return (
    specs.find((one) => one.point === point && one.action === 'hold-commit') ?? {
      ...specOf(pair, 0, { held: 0, point, action: 'hold-commit' }),
      ...priorityOf(null),
    }
  );
}

/** The first pair of a subject is that with its duplicate. It gets a race under every budget, if any hold fits. */
function specsWithOwnRace(pairs: readonly PairOutline[]): readonly RaceSpec[] {
  const specs = specsOfPairs(pairs).map((spec): RaceSpec => ({ ...spec, isOwnRace: isOwnRace(spec) }));
  const own = specs.filter((spec) => spec.isOwnRace);
  const [first] = pairs;
  if (first === undefined || first.isOfReader || own.some(({ whenBrief }) => !whenBrief?.isEquivalent)) return specs;
  const only = onlyRaceOf(first, own);
  if (only === undefined) return specs;
  const raised = { ...only, isOwnRace: true, whenBrief: priorityOf(ONLY_RACE_RANK) };
  return specs.includes(only) ? specs.with(specs.indexOf(only), raised) : [...specs, raised];
}

/** A request that stops its own duplicate has a second pair, with its copy by another user. Each gets its best hold. */
function withBest(specs: readonly RaceSpec[]): readonly RaceSpec[] {
  const candidates = specs.filter(({ whenBrief }) => !whenBrief?.isEquivalent);
  const best = groupsOf(candidates, ({ pair }) => String(pair)).map((ofPair) =>
    minBy(ofPair, ({ rank, whenBrief }) => whenBrief?.rank ?? rank),
  );
  return specs.map((spec) => (best.includes(spec) ? { ...spec, isBest: true } : spec));
}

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

/** The pairs of a subject, of which the first is that with its duplicate. */
export const pairsOf = once((context) => learnPairs(context, context.subject.pairs(context.plain, context.sampler), 1));

export const pairRaces: Kind<RaceSpec, { pairs: readonly Orders[] }> = {
  name: 'pair-races',
  noun: 'races of two requests',
  description:
    'Holds a request after a call, or before an implicit commit, while its duplicate or another request on the same data runs.',
  suites: ['races'],
  needs: ['concurrency'],
  dependsOnState: true,
  async learn(context) {
    for (const call of callsOf(context.plain).filter(({ hasSeveralStatements }) => hasSeveralStatements)) {
      // A hold before their commit stands for the holds between them.
      const isMissed = hidesRaces(call) && !call.canHoldCommit;
      context.log[isMissed ? 'miss' : 'leaveOut'](`races between the statements of "${brief(call)}"`, NO_HOLD_FITS);
    }
    return { pairs: await pairsOf(context) };
  },
  plan: ({ pairs }) => withBest(specsWithOwnRace(pairs)),
  caseOf: (spec, context, { pairs }) =>
    notingDamage(pairs[spec.pair]!, raceInAnyProcesses(context, pairs[spec.pair]!, spec)),
};
