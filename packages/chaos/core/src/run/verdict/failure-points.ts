import { findingsOf } from '../../result/case.ts';
import type { ExperimentResult, FailurePoint } from '../../result/result.ts';

const severityOf: Readonly<Record<FailurePoint['category'], FailurePoint['severity']>> = {
  safety: 'critical',
  durability: 'critical',
  liveness: 'major',
  recovery: 'major',
  residue: 'major',
  performance: 'minor',
  other: 'major',
};

const ofConsequence = { data: 'critical', crash: 'major', other: 'major', leftover: 'minor', minor: 'minor' } as const;

/** Where a system failed in an experiment, from its failed checks and what was left behind. */
export function failurePointsOf(
  detail: Pick<ExperimentResult, 'id' | 'checks' | 'residue' | 'faults'>,
): readonly FailurePoint[] {
  const harmed = [...new Set(detail.faults.flatMap(({ nodes }) => nodes))];
  const failed = detail.checks
    .filter(({ verdict }) => verdict === 'fail')
    .map(({ name, reason, evidence, category = 'other', severity: stated }): FailurePoint => {
      const consequence = findingsOf({ evidence })[0]?.consequence;
      const severity = stated ?? (consequence === undefined ? severityOf[category] : ofConsequence[consequence]);
      const description = `${name}: ${reason ?? 'no reason was given'}`;
      return { experiment: detail.id, category, severity, components: harmed, description, evidence };
    });
  const left = detail.residue.map(
    ({ what, ...finding }): FailurePoint => ({
      experiment: detail.id,
      category: 'residue',
      severity: severityOf.residue,
      components: harmed,
      description: what,
      evidence: [finding],
    }),
  );
  return [...failed, ...left];
}
