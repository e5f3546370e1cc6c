import {
  type ChaosTestResults,
  counted,
  type EndpointResult,
  type ExperimentResult,
  failsRun,
  hasVerdict,
  type Level,
  lacksCases,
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
  const isPartial = verdict === 'pass' && detailsOf(result).some(isInPart);
  const hasOnlyErrors = verdict === 'fail' && !hasFailed && failsFrom === 'wrong-data';
  const word = isPartial ? 'Partial' : hasOnlyErrors ? 'No wrong data' : words[verdict];
  const counts = levelCounts(findings);
  const reach = reachOf(result);
  return { verdict, isPartial, word, counts, reach, line: `${word}: ${counts} · ${reach}` } as const;
}

/** The last line of a run in which nothing has failed, and not every case has run. No format may show such a run as a plain pass. */
export function partialLineOf(result: ChaosTestResults, failsFrom?: Level): string | undefined {
  if (!detailsOf(result).some(isInPart)) return undefined;
  const { isPartial, line } = overviewOf(result, failsFrom);
  return isPartial ? line : undefined;
}

/** Whether the time of an experiment was limited, or one of its endpoints lacks a case. An endpoint that is gone has none. */
export const isInPart = ({ isBounded, endpoints = [] }: ExperimentResult): boolean =>
  isBounded === true || endpoints.some((one) => one.requests > 0 && unitsOf(one).some(lacksCases));

const suitesOf = (id: string): readonly string[] => namesBehind(id).map((name) => name.split('/')[0]!);

const lacksSuite = (unit: Unit, suite: string): boolean => lacksCases(unit) || unit.suites?.includes(suite) === false;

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

/** Endpoints that have had only some of their cases get a second count: `2 of 13 endpoints tested, 7 more in part`. */
function reachOf(result: ChaosTestResults): string {
  const chosen = chosenIn(result);
  const tested = testedEndpointsOf(result);
  const noun = chosen.length < (result.endpoints?.length ?? 0) ? 'selected endpoint' : 'endpoint';
  const begun = chosen.filter((one) => !tested.includes(one.name) && unitsOf(one).some(hasVerdict));
  const inPart = begun.length > 0 ? `, ${begun.length} more in part` : '';
  return `${tested.length} of ${counted(chosen.length, noun)} tested${inPart}`;
}
