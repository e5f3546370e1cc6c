import type { ExperimentTrend } from './trend.ts';

/** Something that the last run does worse than those before it. */
export interface Regression {
  readonly experiment: string;
  readonly why: string;
}

/**
 * What got worse with the last run: an experiment that fails anew, and whatever the trend finds. A failure is known only
 * until the experiment passes: a fixed bug that returns is a regression.
 */
export const regressionsIn = (trends: readonly ExperimentTrend[]): readonly Regression[] =>
  trends.flatMap(({ id, verdicts, worse }): readonly Regression[] => {
    const earlier = verdicts.slice(0, -1);
    const sinceFailure = earlier.slice(earlier.findLastIndex(({ verdict }) => verdict === 'fail') + 1);
    const isKnown = sinceFailure.length < earlier.length && sinceFailure.every(({ verdict }) => verdict !== 'pass');
    const isNew = verdicts.at(-1)?.verdict === 'fail' && !isKnown;
    const runs = sinceFailure.length === 1 ? 'the run' : `${sinceFailure.length} runs`;
    const many = earlier.length === 0 ? 'there is no run before to compare with' : `it had not in ${runs} before`;
    return [
      ...(isNew ? [{ experiment: id, why: `fails, and ${many}` }] : []),
      ...worse.map(({ what, probability }) => ({
        experiment: id,
        why: `${what} got worse (exact rank-sum test, p = ${probability.toPrecision(2)})`,
      })),
    ];
  });
