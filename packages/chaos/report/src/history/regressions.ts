import { areComparable, type Conditions, type RunRecord } from './record.ts';
import type { ExperimentTrend, PastVerdict } from './trend.ts';

/** Something that the last run does worse than those before it. */
export interface Regression {
  readonly experiment: string;
  readonly why: string;
}

/**
 * What got worse with the last run: an experiment that fails anew, and whatever the trend finds. A failure is known only
 * until the experiment passes: a fixed bug that returns is a regression. So is an experiment whose last verdict was a pass, for as
 * long as the system keeps it from a new one.
 */
export const regressionsIn = (trends: readonly ExperimentTrend[]): readonly Regression[] =>
  trends.flatMap(({ id, verdicts, worse }): readonly Regression[] => {
    const earlier = verdicts.slice(0, -1);
    const sinceFailure = earlier.slice(earlier.findLastIndex(({ verdict }) => verdict === 'fail') + 1);
    const isKnown = sinceFailure.length < earlier.length && sinceFailure.every(({ verdict }) => verdict !== 'pass');
    const isNew = verdicts.at(-1)?.verdict === 'fail' && !isKnown;
    const runs = sinceFailure.length === 1 ? 'the run' : `${sinceFailure.length} runs`;
    const many = earlier.length === 0 ? 'there is no run before to compare with' : `it had not in ${runs} before`;
    const isLost = verdicts.at(-1)?.isCausedBySystem === true && hasPassed(earlier);
    return [
      ...(isLost ? [{ experiment: id, why: 'passed before, and now the system keeps it from a verdict' }] : []),
      ...(isNew ? [{ experiment: id, why: `fails, and ${many}` }] : []),
      ...worse.map(({ what, probability }) => ({
        experiment: id,
        why: `${what} got worse (exact rank-sum test, p = ${probability.toPrecision(2)})`,
      })),
    ];
  });

/** The regressions of a run whose system did not serve in its trial: each of its experiments whose last verdict was a pass. */
export function regressionsOfTrial(
  records: readonly RunRecord[],
  conditions: Conditions,
  ids: readonly string[],
): readonly Regression[] {
  const outcomes = records.filter((one) => areComparable(one, conditions)).flatMap(({ experiments }) => experiments);
  return ids
    .filter((id) => hasPassed(outcomes.filter((one) => one.id === id)))
    .map((id) => ({ experiment: id, why: 'passed before, and now the system does not serve' }));
}

const hasPassed = (verdicts: readonly Pick<PastVerdict, 'verdict'>[]): boolean =>
  verdicts.findLast(({ verdict }) => verdict === 'pass' || verdict === 'fail')?.verdict === 'pass';
