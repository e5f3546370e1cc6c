import { type CaseResult, counted, type ExperimentResult, wasInjected } from '@qflow/core';

export const outcomeWords: Readonly<Record<CaseResult['outcome'], string>> = {
  held: 'passed',
  warned: 'warning',
  failed: 'FAILED',
  'not-reached': 'not reached',
  skipped: 'not run',
};

/** The cases of an experiment as a table of calls by faults. A cell without a case is equivalent to another, or impossible. */
export function coverageOf({ cases = [] }: Pick<ExperimentResult, 'cases'>) {
  const faults = [...new Set(cases.map(({ fault }) => fault))];
  const rows = [...new Set(cases.map(({ call }) => call))].map((call) => ({
    call,
    cells: faults.map((fault) => cases.find((one) => one.call === call && one.fault === fault)),
  }));
  return { faults, rows };
}

/** `14 cases, 2 failed`. */
export function caseCounts(cases: readonly CaseResult[]): string {
  const others = (['failed', 'not-reached', 'skipped'] as const).flatMap((outcome) => {
    const count = cases.filter((one) => one.outcome === outcome).length;
    return count === 0 ? [] : `${count} ${outcomeWords[outcome].toLowerCase()}`;
  });
  return [counted(cases.filter(wasInjected).length, 'case'), ...others].join(', ');
}
