import type { ChaosTestResults, CheckResult, ExperimentResult } from '@qflow/core';
import { detailsOf, suiteOf } from './details.ts';
import { readable } from './story/wording.ts';

/** A failed check that decides nothing: a warning, or an accepted failure. */
export interface Remark {
  readonly kind: 'warning' | 'accepted';
  readonly experiment: string;
  readonly check: CheckResult;
  /** The check's name and reason, and the file's reason to accept it. */
  readonly text: string;
}

export function remarksOf({ id: experiment, warnings = [], accepted = [] }: ExperimentResult): readonly Remark[] {
  const textOf = ({ name, reason = 'no reason was given' }: CheckResult): string => `${name}: ${readable(reason)}`;
  return [
    ...warnings.map((check): Remark => ({ kind: 'warning', experiment, check, text: textOf(check) })),
    ...accepted.map(
      (check): Remark => ({ kind: 'accepted', experiment, check, text: `${textOf(check)} (why: ${check.why})` }),
    ),
  ];
}

type Entry = NonNullable<NonNullable<ChaosTestResults['run']['audit']>['accept']>[number];

/** An entry of `accept`, and its use in one run. */
export interface Acceptance extends Entry {
  readonly status: 'matched' | 'matched nothing' | 'expired' | 'not tested';
  /** The experiments that had the failure, or else those in which the check gave a verdict. */
  readonly experiments: readonly string[];
}

export function acceptancesOf(result: ChaosTestResults): readonly Acceptance[] {
  return (result.run.audit?.accept ?? []).map((entry) => {
    const covered = detailsOf(result).filter(
      (detail) => entry.in?.some((name) => name === detail.id || name === suiteOf(detail)) ?? true,
    );
    const idsWith = (has: (detail: ExperimentResult) => boolean): string[] => covered.filter(has).map(({ id }) => id);
    const matched = idsWith(({ accepted = [] }) => accepted.some(({ name }) => name === entry.check));
    const judged = idsWith(({ checks }) =>
      checks.some(({ name, verdict }) => name === entry.check && verdict !== 'inconclusive'),
    );
    if (entry.isExpired) return { ...entry, status: 'expired', experiments: judged };
    if (matched.length > 0) return { ...entry, status: 'matched', experiments: matched };
    return { ...entry, status: judged.length > 0 ? 'matched nothing' : 'not tested', experiments: judged };
  });
}

/** A sentence for each entry of `accept` that has expired, or whose check ran and did not fail. */
export const staleAcceptances = (result: ChaosTestResults): readonly string[] =>
  acceptancesOf(result).flatMap(({ check, why, until, status, experiments }) => {
    const entry = `the entry of accept for ${check} (${why})`;
    if (status === 'expired') return `${entry} expired on ${until}, and accepts nothing`;
    return status === 'matched nothing' ? `${entry} matched nothing in ${experiments.join(', ')}` : [];
  });
