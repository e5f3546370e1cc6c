import type { ChaosVerdict } from '@qflow/core';
import { headlines } from '../details.ts';
import { areDefinedAlike } from './definitions.ts';
import { signedRankTest } from './rank-tests.ts';
import { areComparable, type RunRecord } from './record.ts';

export interface VerdictChange {
  readonly id: string;
  readonly from: ChaosVerdict;
  readonly to: ChaosVerdict;
  /** Why it is as it is now. */
  readonly reason: string;
}

/** One figure over all experiments that both runs have it of. */
export interface FigureChange {
  readonly metric: string;
  readonly title: string;
  readonly pairs: number;
  /** In how many of them it grew. */
  readonly greater: number;
  readonly smaller: number;
  /** Of Wilcoxon's signed-rank test, exact and two-sided. */
  readonly probability: number;
}

export interface Comparison {
  /** Other verdicts than before, in the order of the later run. */
  readonly changes: readonly VerdictChange[];
  /** Of the sign test, exact and two-sided, over experiments that got worse or better. */
  readonly probability: number;
  readonly figures: readonly FigureChange[];
  /** The metrics that are left out of `figures`, since the two runs define them differently. */
  readonly redefined: readonly string[];
  readonly onlyBefore: readonly string[];
  readonly onlyLater: readonly string[];
  /** Whether system, environment and settings were the same. */
  readonly isAlike: boolean;
}

const order: readonly ChaosVerdict[] = ['pass', 'not-runnable', 'inconclusive', 'aborted', 'fail'];

/** Positive where `to` is the worse verdict. */
export const worsening = ({ from, to }: Pick<VerdictChange, 'from' | 'to'>): number =>
  order.indexOf(to) - order.indexOf(from);

/** What is different in a later run. */
export function compared(before: RunRecord, later: RunRecord): Comparison {
  const earlier = new Map(before.experiments.map((experiment) => [experiment.id, experiment]));
  const pairs = later.experiments.flatMap((now) => {
    const then = earlier.get(now.id);
    return then === undefined ? [] : [{ then, now }];
  });
  const changes = pairs
    .filter(({ then, now }) => then.verdict !== now.verdict)
    .map(({ then, now }) => ({ id: now.id, from: then.verdict, to: now.verdict, reason: now.reason }));

  const figures = headlines.map(({ metric, title }): FigureChange => {
    const differences = pairs.flatMap(({ then, now }) => {
      const [was, is] = [then.figures[metric], now.figures[metric]];
      return was == null || is == null ? [] : [is - was];
    });
    return {
      metric,
      title,
      pairs: differences.length,
      greater: differences.filter((difference) => difference > 0).length,
      smaller: differences.filter((difference) => difference < 0).length,
      probability: signedRankTest(differences),
    };
  });

  const shared = figures.filter((figure) => figure.pairs > 0);
  const redefined = shared.map(({ metric }) => metric).filter((metric) => !areDefinedAlike(metric, before, later));
  const paired = new Set(pairs.map(({ now }) => now.id));
  return {
    changes,
    probability: signedRankTest(changes.map((change) => Math.sign(worsening(change)))),
    figures: shared.filter(({ metric }) => !redefined.includes(metric)),
    redefined,
    onlyBefore: before.experiments.map(({ id }) => id).filter((id) => !paired.has(id)),
    onlyLater: later.experiments.map(({ id }) => id).filter((id) => !paired.has(id)),
    isAlike: areComparable(before, later),
  };
}
