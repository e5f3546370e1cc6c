import type { ChaosTestResults, ExperimentResult } from '@qflow/core';
import { detailsOf } from '../details.ts';

type Finding = NonNullable<ExperimentResult['patterns']>[number] & { readonly experiment: string };
export type PatternRow = readonly [link: string, pattern: string, finding: string, experiment: string];

export const patternsTitle = 'Resilience patterns';
export const patternColumns: PatternRow = ['Calls', 'Pattern', 'Measured', 'In'];

const patterns = ['timeout', 'retries', 'circuit-breaker', 'bulkhead', 'fallback'] as const;

/** All five patterns for each link whose dependency failed in some experiment. */
export function patternRows(result: ChaosTestResults): readonly PatternRow[] {
  const all = detailsOf(result).flatMap(({ id, patterns: found = [] }) =>
    found.map((one) => ({ ...one, experiment: id })),
  );
  const linkOf = ({ caller, dependency }: Finding) => `${caller} → ${dependency}`;
  return [...new Set(all.map(linkOf))].flatMap((link) =>
    patterns.flatMap((pattern): readonly PatternRow[] => {
      const found = all.filter((one) => linkOf(one) === link && one.pattern === pattern);
      const name = pattern.replace('-', ' ');
      const shown = telling(found);
      if (shown.length > 0) return shown.map(({ summary, experiment }) => [link, name, summary, experiment]);
      const [{ summary = 'no experiment of this run can show it', experiment = '' } = {}] = found;
      return [[link, name, `not observed: ${summary}`, experiment]];
    }),
  );
}

/** A caller may have a pattern under one fault and lack it under another. Retry-After changes the backoff. */
function telling(found: readonly Finding[]): readonly Finding[] {
  const groupOf = ({ state, pattern, under }: Finding) =>
    state === 'present' && pattern === 'retries' && under === 'throttled' ? under : state;
  const bestFirst = found.toSorted(
    (one, other) => Number(other.under === 'error') - Number(one.under === 'error') || other.n - one.n,
  );
  return ['present', 'throttled', 'absent'].flatMap((group) => bestFirst.find((one) => groupOf(one) === group) ?? []);
}
