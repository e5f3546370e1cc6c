import { type ChaosVerdict, groupBy } from '@qflow/core';
import { mean, median } from 'es-toolkit/math';
import { headlines } from '../details.ts';
import { areDefinedAlike, definitionIn } from './definitions.ts';
import { holm, rankSumTest } from './rank-tests.ts';
import { areComparable, areOfOneSystem, type RunRecord } from './record.ts';

/** With which numbers changes are looked for. Every output that rests on them says them. */
export const trendParameters = { recent: 5, before: 25, alpha: 0.05 } as const;

/** One verdict of an experiment, and in which run it fell. */
export interface PastVerdict {
  readonly run: string;
  readonly startedAt: string;
  readonly verdict: ChaosVerdict;
  /** The system itself kept it from a verdict. */
  readonly isCausedBySystem?: true;
}

/** Something that got worse in the last runs, compared with those before. */
export interface Change {
  /** `failures`, or the name of a metric. */
  readonly what: string;
  /** Shares of failures, or medians. */
  readonly before: number;
  readonly later: number;
  readonly probability: number;
}

export interface ExperimentTrend {
  readonly id: string;
  /** The oldest first. */
  readonly verdicts: readonly PastVerdict[];
  readonly worse: readonly Change[];
  /** The metrics of which earlier figures are left out, since those have another definition. */
  readonly redefined: readonly string[];
  /** Null where it did not both fail and pass with one build of the target, or it got worse. */
  readonly flaky: { readonly failed: number; readonly runs: number; readonly probability: number } | null;
}

type Outcome = RunRecord['experiments'][number] & { readonly run: RunRecord };

/** Greater is worse. */
const isBetterHigh: ReadonlySet<string> = new Set(['availability']);

/**
 * How each experiment of the last run's system went, under the conditions of its own latest run. What got worse is found by an
 * exact one-sided rank-sum test of the last runs against those before, with Holm's correction over all such tests.
 * @param only limits it to these experiments
 */
export function trendOf(
  records: readonly RunRecord[],
  only?: readonly { readonly id: string }[],
): readonly ExperimentTrend[] {
  const last = records.at(-1);
  if (last === undefined) return [];
  const ofSystem = records
    .filter((run) => areOfOneSystem(run, last))
    .flatMap((run) => run.experiments.map((experiment): Outcome => ({ ...experiment, run })))
    .filter(({ id }) => only?.some((one) => one.id === id) ?? true);
  const experiments = [...groupBy(ofSystem, ({ id }) => id)].map(([id, own]) => {
    const outcomes = own.filter(({ run }) => areComparable(run, own.at(-1)!.run));
    const figures = headlines.map(({ metric }) => figuresOf(metric, outcomes));
    const redefined = figures.filter(({ isRedefined }) => isRedefined).map(({ what }) => what);
    return { id, outcomes, redefined, changes: [failuresOf(outcomes), ...figures].flatMap(changeIn) };
  });

  const all = experiments.flatMap(({ changes }) => changes);
  const shown = holm(
    all.map(({ probability }) => probability),
    trendParameters.alpha,
  );
  return experiments.map(({ id, outcomes, redefined, changes }) => {
    const worse = changes.filter((change) => shown[all.indexOf(change)]);
    return {
      id,
      verdicts: outcomes.map(({ run, verdict, isCausedBySystem }) => ({
        run: run.id,
        startedAt: run.startedAt,
        verdict,
        ...(isCausedBySystem && { isCausedBySystem }),
      })),
      worse,
      redefined,
      flaky: worse.some(({ what }) => what === 'failures') ? null : flakinessOf(outcomes),
    };
  });
}

/** The values of one experiment that one test looks at, the oldest first. */
interface Series {
  readonly what: string;
  readonly values: readonly number[];
}

const failuresOf = (outcomes: readonly Outcome[]): Series => ({
  what: 'failures',
  values: outcomes.flatMap(({ verdict }) => (verdict === 'fail' ? [1] : verdict === 'pass' ? [0] : [])),
});

/** The figures of a metric that have its latest definition. */
function figuresOf(metric: string, outcomes: readonly Outcome[]): Series & { readonly isRedefined: boolean } {
  const latest = outcomes.findLast(({ run }) => definitionIn(run, metric) !== undefined)?.run ?? {};
  const measured = outcomes.filter(({ figures }) => typeof figures[metric] === 'number');
  const alike = measured.filter(({ run }) => areDefinedAlike(metric, run, latest));
  const values = alike.map(({ figures }) => figures[metric]!);
  return { what: metric, values, isRedefined: alike.length < measured.length };
}

/** No test where too few runs have a value. */
function changeIn({ what, values }: Series): readonly Change[] {
  const later = values.slice(-trendParameters.recent);
  const before = values.slice(-trendParameters.recent - trendParameters.before, -trendParameters.recent);
  if (before.length === 0 || later.length < trendParameters.recent) return [];
  const sign = isBetterHigh.has(what) ? -1 : 1;
  const probability = rankSumTest(
    before.map((value) => sign * value),
    later.map((value) => sign * value),
  );
  const typical = what === 'failures' ? mean : median;
  return [{ what, before: typical(before), later: typical(later), probability }];
}

/** The same build of the same system under the same conditions, once this way and once that. */
function flakinessOf(outcomes: readonly Outcome[]): ExperimentTrend['flaky'] {
  const last = outcomes.at(-1);
  const decided = outcomes
    .slice(-trendParameters.recent - trendParameters.before)
    .filter(({ run, verdict }) => (verdict === 'fail' || verdict === 'pass') && buildOf(run) === buildOf(last!.run));
  const failures = decided.map(({ verdict }) => (verdict === 'fail' ? 1 : 0));
  const failed = failures.reduce<number>((sum, one) => sum + one, 0);
  if (failed === 0 || failed === decided.length) return null;
  const half = Math.floor(failures.length / 2);
  const [earlier, later] = [failures.slice(0, half), failures.slice(half)];
  // In both directions: fewer failures than before are a change too.
  const probability = Math.min(1, 2 * Math.min(rankSumTest(earlier, later), rankSumTest(later, earlier)));
  return probability <= trendParameters.alpha ? null : { failed, runs: decided.length, probability };
}

const buildOf = ({ version, target }: RunRecord): string => JSON.stringify([version, target.version, target.digest]);
