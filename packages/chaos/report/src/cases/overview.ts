import {
  type ChaosTestResults,
  counted,
  type EndpointResult,
  failsRun,
  hasVerdict,
  type Level,
  namesBehind,
  type Unit,
  unitsOf,
} from '@qflow/core';
import { detailsOf, worstFirst } from '../details.ts';
import { findingsOfRun, levelCounts } from '../findings/wording.ts';

const words = {
  pass: 'Passed',
  fail: 'Failed',
  inconclusive: 'Inconclusive',
  aborted: 'Aborted',
  'not-runnable': 'Not runnable',
} as const;

/** Whether a run has only the cases of tests or of traffic. */
export function isOfEndpoints(result: ChaosTestResults): boolean {
  const details = detailsOf(result);
  return details.length > 0 && details.every(({ endpoints }) => endpoints !== undefined);
}

/** The verdict of such a run, its findings, and its endpoints. @param failsFrom the lowest level that fails it */
export function overviewOf(result: ChaosTestResults, failsFrom?: Level) {
  const findings = findingsOfRun(result);
  const worst = worstFirst(detailsOf(result))[0]!.verdict;
  const hasFailed = worst !== 'aborted' && findings.some((one) => failsRun(one, failsFrom));
  const isOpen = worst === 'pass' && result.exitCode === 3;
  const verdict = hasFailed ? 'fail' : isOpen ? 'inconclusive' : worst;
  const isPartial = verdict === 'pass' && isBounded(result);
  const hasOnlyErrors = verdict === 'fail' && !hasFailed && failsFrom === 'wrong-data';
  const word = isPartial ? 'Partial' : hasOnlyErrors ? 'No wrong data' : words[verdict];
  const counts = levelCounts(findings);
  const reach = reachOf(result);
  return { verdict, isPartial, word, counts, reach, line: `${word}: ${counts} · ${reach}` } as const;
}

/** The last line of a bounded run in which nothing has failed. No format may show such a run as a plain pass. */
export function partialLineOf(result: ChaosTestResults, failsFrom?: Level): string | undefined {
  if (!isBounded(result)) return undefined;
  const { isPartial, line } = overviewOf(result, failsFrom);
  return isPartial ? line : undefined;
}

const isBounded = (result: ChaosTestResults): boolean => detailsOf(result).some((detail) => detail.isBounded);

const suitesOf = (id: string): readonly string[] => namesBehind(id).map((name) => name.split('/')[0]!);

const lacksSuite = ({ cause, suites }: Unit, suite: string): boolean =>
  cause === 'no-time' || cause === 'cut-short' || cause === 'no-race' || suites?.includes(suite) === false;

/** Whether this suite has run on each path of an endpoint, in every experiment that has it. */
function hasRun(result: ChaosTestResults, suite: string, endpoint: EndpointResult): boolean {
  const units = detailsOf(result)
    .filter(({ id }) => suitesOf(id).includes(suite))
    .flatMap(({ endpoints = [] }) => endpoints.filter(({ name }) => name === endpoint.name))
    .flatMap(unitsOf);
  return units.some(hasVerdict) && !units.some((unit) => lacksSuite(unit, suite));
}

/**
 * An endpoint counts as tested only if all suites of the run have run on it. A bounded run gives every path its races before any
 * path gets its faults, so it has a second count: `2 of 13 endpoints tested, 9 of 13 raced`.
 */
function reachOf(result: ChaosTestResults): string {
  const { endpoints = [] } = result;
  const chosen = endpoints.filter(({ cause }) => cause !== 'skip' && cause !== 'not-selected');
  const suites = [...new Set(detailsOf(result).flatMap(({ id, endpoints: own }) => (own ? suitesOf(id) : [])))];
  const countWith = (wanted: readonly string[]): number =>
    chosen.filter((one) => one.outcome !== 'untested' && wanted.every((suite) => hasRun(result, suite, one))).length;
  const noun = chosen.length < endpoints.length ? 'selected endpoint' : 'endpoint';
  const tested = `${countWith(suites)} of ${counted(chosen.length, noun)} tested`;
  return isBounded(result) && suites.length > 1
    ? `${tested}, ${countWith(['races'])} of ${chosen.length} raced`
    : tested;
}
