import type { ExperimentResult, FailurePoint } from '../result/result.ts';
import { BACK_TO_STEADY_STATE, SERVES_UNDER_HARM, STARTS_AGAIN } from './judge.ts';

/** What failed checks are about, which decides how severe it is. Those that stand nowhere are about safety. */
const checksAbout: Readonly<Partial<Record<FailurePoint['category'], readonly string[]>>> = {
  recovery: [BACK_TO_STEADY_STATE, STARTS_AGAIN, 'recovered'],
  durability: ['no-lost-writes', 'no-lost-elements', 'documents-merged'],
  liveness: [
    SERVES_UNDER_HARM,
    'available',
    'completed-operations',
    'serves-within-tolerance',
    'serves-those-connected',
    'serves-documents-apart',
    'flows-end',
    'flows-complete',
    'reassigned',
    'locks-come-free',
    'votes-again',
    'certifies-without-stallers',
    'consensus-not-starved',
    'resumes-sync',
    'nodes-survive',
    'nobody-waits',
    'builds-start',
  ],
  performance: [
    'degrades-at-most',
    'recovery-times',
    'suspects-lost-leaders',
    'gives-up-silent-leaders',
    'notices-dead-peers',
    'routed-around',
    'patience-grows',
    'queues-bounded',
    'steps-bounded',
    'no-leak',
  ],
};

const categoryOf = (check: string): FailurePoint['category'] =>
  (Object.keys(checksAbout) as FailurePoint['category'][]).find((one) => checksAbout[one]?.includes(check)) ?? 'safety';

const severityOf: Readonly<Record<FailurePoint['category'], FailurePoint['severity']>> = {
  safety: 'critical',
  durability: 'critical',
  liveness: 'major',
  recovery: 'major',
  residue: 'major',
  performance: 'minor',
};

/** Where a system failed in an experiment, from its failed checks and what was left behind. */
export function failurePointsOf(
  detail: Pick<ExperimentResult, 'id' | 'checks' | 'residue' | 'faults'>,
): readonly FailurePoint[] {
  const harmed = [...new Set(detail.faults.flatMap(({ nodes }) => nodes))];
  const failed = detail.checks
    .filter(({ verdict }) => verdict === 'fail')
    .map(({ name, reason, evidence }): FailurePoint => {
      const category = categoryOf(name);
      const severity = severityOf[category];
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
