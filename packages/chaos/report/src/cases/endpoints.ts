import {
  type CheckResult,
  type EndpointResult,
  type ExperimentResult,
  findingsOf,
  hasVerdict,
  wasInjected,
} from '@qflow/core';
import { counted } from '../quantities.ts';

const skipWords: Readonly<Record<string, string>> = {
  skip: 'skipped',
  'not-selected': 'not selected',
  'no-time': 'left out for lack of time',
  'cut-short': 'left out, since the run ended early',
  'no-case': 'without a case',
  'no-traffic': 'never reached by the traffic',
};

export const endpointWord = ({ outcome, cause = '', isKnown }: EndpointResult): string =>
  isKnown ? 'untested, as in the baseline file' : (outcome === 'skipped' && skipWords[cause]) || outcome;

function groupedBy(endpoints: readonly EndpointResult[], keyOf: (one: EndpointResult) => string) {
  return [...new Set(endpoints.map(keyOf))].map((key) => [key, endpoints.filter((one) => keyOf(one) === key)] as const);
}

/** `12 write endpoints: 2 failed; 1 untested; 9 passed`. */
export const endpointCounts = (endpoints: readonly EndpointResult[]): string =>
  `${counted(endpoints.length, 'write endpoint')}: ${groupedBy(endpoints, endpointWord)
    .map(([word, { length }]) => `${length} ${word}`)
    .join('; ')}`;

/** The endpoints without a verdict that the user has not left out, by cause. @param most names for each cause */
export function endpointGaps(endpoints: readonly EndpointResult[], most: number) {
  const open = endpoints.filter(({ outcome, cause, isKnown }) =>
    outcome === 'untested' ? !isKnown : cause !== 'skip' && cause !== 'not-selected' && outcome === 'skipped',
  );
  return groupedBy(open, ({ cause }) => cause!).map(([cause, all]) => {
    const { outcome, fix } = all[0]!;
    const lines = groupedBy(all.slice(0, most), ({ why = '' }) => why).map(
      ([why, alike]) => `${alike.map(({ name }) => name).join(', ')}${why && `: ${why}`}`,
    );
    return {
      title: `${all.length} ${endpointWord(all[0]!)}${outcome === 'untested' ? ` (${cause})` : ''}`,
      lines: [
        ...lines,
        ...(all.length > most ? [`and ${all.length - most} more in the report`] : []),
        ...(fix === undefined ? [] : [`fix: ${fix}`]),
      ],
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
  isPartial,
}: ExperimentResult): readonly string[] {
  const unsure = [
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

/** One table of cases for each endpoint, or one for an experiment without endpoints. */
export const caseTablesOf = ({ id, cases = [] }: ExperimentResult) =>
  [...new Set(cases.map(({ endpoint }) => endpoint))].map((name) => ({
    title: name ?? id,
    cases: cases.filter(({ endpoint }) => endpoint === name),
  }));
