import { type ChaosTestResults, failsRun, type Level, Misuse } from '@qflow/core';
import { detailsOf, findingsOfRun, isOfEndpoints, recordOf, regressionsIn, trendOf } from '@qflow/report';
import { suggestion } from '../terminal/nearest.ts';
import type { RunHistory } from './read.ts';

const choices = ['fail', 'inconclusive', 'regression', 'wrong-data', 'error', 'warning'] as const;
/** What makes a run end with an exit code that is not 0. */
export type FailOn = (typeof choices)[number];

/** @throws Misuse */
export function failOnFrom(text: string = 'inconclusive'): FailOn {
  const found = choices.find((choice) => choice === text);
  if (found !== undefined) return found;
  const near = suggestion(text, choices) || `; allowed are ${choices.join(', ')}`;
  throw new Misuse('--fail-on', `--fail-on is "${text}"${near}`);
}

const lowestLevels: Partial<Record<FailOn, Level>> = { 'wrong-data': 'wrong-data', warning: 'note' };

/** The lowest level that fails the run, where that is not the default. */
export const failsFromUnder = (failOn: FailOn): Level | undefined => lowestLevels[failOn];

/** Aborts, residue and signals are never excused: only what failed or stayed open is. */
export function exitCodeUnder(
  failOn: FailOn,
  result: ChaosTestResults,
  { runs }: RunHistory,
  note: (line: string) => void,
): number {
  const { exitCode } = result;
  if (failOn === 'inconclusive' || failOn === 'error' || ![0, 1, 3].includes(exitCode)) return exitCode;
  if (failOn === 'wrong-data') {
    if (exitCode !== 1 || findingsOfRun(result).some((one) => failsRun(one, 'wrong-data'))) return exitCode;
    note('Errors do not fail the run under --fail-on wrong-data.');
    return detailsOf(result).some((one) => (one.withoutFindings ?? one).verdict === 'inconclusive') ? 3 : 0;
  }
  if (failOn === 'warning') {
    const warnings = findingsOfRun(result).filter(({ status }) => status === 'warning');
    if (warnings.length === 0) return exitCode;
    const warned = [...new Set(warnings.flatMap(({ experiments }) => experiments))];
    // The summary of endpoints has said so.
    if (!isOfEndpoints(result)) note(`Warnings fail the run under --fail-on ${failOn}: ${warned.join(', ')}`);
    return 1;
  }
  if (failOn === 'fail') return exitCode === 1 ? 1 : 0;

  const found = regressionsIn(trendOf([...runs.map(({ record }) => record), recordOf(result)], detailsOf(result)));
  for (const { experiment, why } of found) note(`Regression: ${experiment} ${why}`);
  if (found.length === 0 && exitCode === 1) note('No regression: what fails has failed before.');
  return found.length > 0 ? 1 : 0;
}
