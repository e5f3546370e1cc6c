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

const lacksSuite = ({ cause, suites, extent }: Unit, suite: string): boolean =>
  ['no-time', 'cut-short', 'no-race'].includes(cause ?? '') ||
  extent !== undefined ||
  suites?.includes(suite) === false;

/** Whether this suite has run on each path of an endpoint, in every experiment that has it. */
function hasRun(result: ChaosTestResults, suite: string, endpoint: EndpointResult): boolean {
  const units = detailsOf(result)
    .filter(({ id }) => suitesOf(id).includes(suite))
    .flatMap(({ endpoints = [] }) => endpoints.filter(({ name }) => name === endpoint.name))
    .flatMap(unitsOf);
  return units.some(hasVerdict) && !units.some((unit) => lacksSuite(unit, suite));
}

const chosenIn = ({ endpoints = [] }: ChaosTestResults): readonly EndpointResult[] =>
  endpoints.filter(({ cause }) => cause !== 'skip' && cause !== 'not-selected');

/** The names of the endpoints on which this run has run all cases of all its suites. */
export function testedEndpointsOf(result: ChaosTestResults): readonly string[] {
  const suites = [...new Set(detailsOf(result).flatMap(({ id, endpoints }) => (endpoints ? suitesOf(id) : [])))];
  return chosenIn(result)
    .filter((one) => one.outcome !== 'untested' && suites.every((suite) => hasRun(result, suite, one)))
    .map(({ name }) => name);
}

/** A bounded run gives every path its best cases first, so it has a second count: `2 of 13 endpoints tested, 7 more in part`. */
function reachOf(result: ChaosTestResults): string {
  const chosen = chosenIn(result);
  const tested = testedEndpointsOf(result);
  const noun = chosen.length < (result.endpoints?.length ?? 0) ? 'selected endpoint' : 'endpoint';
  const begun = chosen.filter((one) => !tested.includes(one.name) && unitsOf(one).some(hasVerdict));
  const inPart = isBounded(result) && begun.length > 0 ? `, ${begun.length} more in part` : '';
  return `${tested.length} of ${counted(chosen.length, noun)} tested${inPart}`;
}
