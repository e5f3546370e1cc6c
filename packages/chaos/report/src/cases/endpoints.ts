import {
  type ChaosTestResults,
  type CheckResult,
  counted,
  type EndpointResult,
  type ExperimentResult,
  findingsOf,
  groupBy,
  hasVerdict,
  mayStayUntested,
  type PathResult,
  wasInjected,
} from '@qflow/core';
import { detailsOf } from '../details.ts';

const skipWords: Readonly<Record<string, string>> = {
  skip: 'skipped',
  'not-selected': 'not selected',
  'no-time': 'left out for lack of time',
  'cut-short': 'left out, since the run ended early',
  'no-race': 'without a race',
  'no-case': 'without a case',
  'no-traffic': 'never reached by the traffic',
};

export function endpointWord(one: EndpointResult | PathResult): string {
  const { outcome, cause = '', isKnown } = one;
  if (isKnown && outcome === 'failed') return 'with known findings';
  if (isKnown) return 'untested, as in the baseline file';
  return (outcome === 'skipped' && skipWords[cause]) || outcome;
}

/** The endpoints of a run. One counts as known where all its failures are accepted, or only warn. */
export function endpointsOfRun(result: ChaosTestResults): readonly EndpointResult[] {
  const details = detailsOf(result);
  const failing = endpointsOfFindings(details.flatMap(({ checks }) => checks));
  const passing = endpointsOfFindings(
    details.flatMap(({ accepted = [], warnings = [] }) => [...accepted, ...warnings]),
  );
  const isKnown = (name: string): boolean => passing.includes(name) && !failing.includes(name);
  const known = <One extends EndpointResult | PathResult>(one: One): One =>
    one.outcome === 'failed' ? { ...one, isKnown: true } : one;
  return (result.endpoints ?? []).map((one) =>
    isKnown(one.name) ? { ...known(one), ...(one.paths && { paths: one.paths.map(known) }) } : one,
  );
}

/** The reason why an endpoint or a path has no whole verdict. */
export const whyOf = ({ why, missing }: Pick<EndpointResult, 'why' | 'missing'>): string | undefined =>
  why ?? (missing && `not run: ${missing.join('; ')}`);

/** One line for each endpoint that is partial, for the formats without a table of endpoints. */
export const partialEndpointLines = (endpoints: readonly EndpointResult[] = []): readonly string[] =>
  endpoints
    .filter(({ outcome }) => outcome === 'partial')
    .map((one) => `Partial: ${one.name} (${whyOf(one) ?? 'not all its cases have run'})`);

/** The cause of the endpoint stands at one of its paths, and need not stand twice. */
export const isToldByPath = (one: EndpointResult): boolean =>
  (one.paths ?? []).some((path) => whyOf(path) === whyOf(one));

const pathName = (endpoint: string, id: string): string => `${endpoint} (path ${id})`;

/** `12 write endpoints: 2 failed; 1 untested; 9 passed; 15 paths in all`. */
export function endpointCounts(endpoints: readonly EndpointResult[]): string {
  const paths = endpoints.flatMap((one) => one.paths ?? []).length;
  const counts = [
    ...[...groupBy(endpoints, endpointWord)].map(([word, { length }]) => `${length} ${word}`),
    ...(paths > endpoints.length ? [`${paths} paths in all`] : []),
  ];
  return `${counted(endpoints.length, 'write endpoint')}: ${counts.join('; ')}`;
}

const worstFirst = ['failed', 'untested', 'partial', 'passed', 'skipped'];

/** The paths of each endpoint that has several. @param most endpoints, and paths of each */
export function pathLists(endpoints: readonly EndpointResult[], most: number) {
  const all = endpoints.filter(({ paths = [], cause }) => paths.length > 1 && cause !== 'not-selected');
  const lists = all.slice(0, most).map(({ name, paths = [] }) => ({
    title: `${name} has ${paths.length} paths`,
    lines: [
      ...paths
        .toSorted((one, other) => worstFirst.indexOf(one.outcome) - worstFirst.indexOf(other.outcome))
        .slice(0, most)
        .map((path) => `${path.id} ${endpointWord(path)}: ${path.effect}`),
      ...restOf(paths, most),
    ],
  }));
  return [...lists, ...restOf(all, most).map((title) => ({ title, lines: [] }))];
}

const restOf = ({ length }: readonly unknown[], most: number): readonly string[] =>
  length > most ? [`and ${length - most} more in the report`] : [];

const isGap = ({ outcome, cause, isKnown }: EndpointResult | PathResult): boolean =>
  outcome === 'untested' ? !isKnown : cause !== 'skip' && cause !== 'not-selected' && outcome === 'skipped';

/** The finding of a failed path stands, and the report names a defect of the tool beside it. */
const withDefectsShown = <One extends EndpointResult | PathResult>(one: One): One =>
  mayStayUntested(one) ? one : { ...one, outcome: 'untested', isKnown: undefined };

function gapsOf(endpoint: EndpointResult): readonly EndpointResult[] {
  const { name, paths = [] } = endpoint;
  const open = paths
    .map(withDefectsShown)
    .filter(isGap)
    .map((path) => ({ ...path, name: pathName(name, path.id) }));
  return isGap(endpoint) && (paths.length === 1 || open.length === 0) ? [endpoint] : open;
}

const gapTitle = (one: EndpointResult): string =>
  `${endpointWord(one)}${one.outcome === 'untested' ? ` (${one.cause})` : ''}`;

/** The endpoints and paths without a verdict that the user has not left out, by cause. @param most names for each cause */
export function endpointGaps(endpoints: readonly EndpointResult[], most: number) {
  return [...groupBy(endpoints.flatMap(gapsOf), gapTitle)].map(([title, all]) => {
    const { fix, outcome, cause, isKnown } = all[0]!;
    const lines = [...groupBy(all.slice(0, most), ({ why = '' }) => why)].map(
      ([why, alike]) => `${alike.map(({ name }) => name).join(', ')}${why && `: ${why}`}`,
    );
    return {
      title: `${all.length} ${title}`,
      reason: outcome === 'untested' && !isKnown ? cause : endpointWord(all[0]!),
      lines: [...lines, ...restOf(all, most), ...(fix === undefined ? [] : [`fix: ${fix}`])],
    };
  });
}

export const endpointsOfFindings = (checks: readonly CheckResult[]): readonly string[] =>
  checks.flatMap(findingsOf).flatMap(({ endpoints = [] }) => endpoints);

/** The endpoints in which this experiment cannot have missed a finding. */
export function fullyTested({
  endpoints = [],
  cases = [],
  warnings = [],
  accepted = [],
  leftOut = [],
  isPartial,
}: ExperimentResult): readonly string[] {
  const unsure = [
    ...leftOut.flatMap(({ entries = [] }) => entries),
    ...cases.filter((one) => !wasInjected(one)).map(({ endpoint }) => endpoint),
    ...endpointsOfFindings([...warnings, ...accepted].filter(({ name }) => name === 'same-outcome')),
  ];
  return endpoints
    .filter((one) => !isPartial && hasVerdict(one) && one.cases > 0 && !unsure.includes(one.name))
    .map(({ name }) => name);
}

export const endpointVerdicts = (detail: ExperimentResult): Record<string, 'pass' | 'fail'> =>
  Object.fromEntries([
    // The kills of all endpoints come last.
    ...((detail.withoutFindings ?? detail).verdict === 'aborted' ? [] : fullyTested(detail)).map((name) => [
      name,
      'pass',
    ]),
    ...endpointsOfFindings(detail.checks).map((name) => [name, 'fail']),
  ]);

/** One table of cases for each path, since two paths have rows of equal names. An experiment without endpoints has one. */
export const caseTablesOf = ({ id, cases = [], endpoints = [] }: ExperimentResult) =>
  [...groupBy(cases, ({ endpoint = id }) => endpoint)].flatMap(([name, all]) => {
    const tables = [...groupBy(all, ({ path = '' }) => path)];
    const hasSeveral = tables.length > 1 || (endpoints.find((one) => one.name === name)?.paths?.length ?? 0) > 1;
    return tables.map(([path, own]) => ({
      title: hasSeveral && path !== '' ? pathName(name, path) : name,
      cases: own,
    }));
  });
