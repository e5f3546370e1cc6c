import type { Checker } from '@qflow/checkers';
import type { Target } from '../cluster/target.ts';

type Reporting = Pick<Target, 'name'> & Partial<Pick<Target, 'reports' | 'environment'>>;

/** What the environment says of any node: the target need not. */
const toldIn = (environment = ''): readonly string[] =>
  // Nothing counts the descriptors and memory of a container.
  ['docker', 'kubernetes'].includes(environment) ? ['links'] : ['resources', 'links'];

/** Why nobody can know of this event, or null. A target that does not tell what its nodes write may write anything. */
export const whyUnknown = (kind: string, { name, reports, environment }: Reporting): string | null =>
  reports === undefined || reports.includes(kind) || toldIn(environment).includes(kind)
    ? null
    : `nodes of target "${name}" do not report "${kind}"`;

/** Why a check has nothing to judge with this target, or null. */
export function whyBlind({ reads = [] }: Pick<Checker, 'reads'>, target: Reporting): string | null {
  const missing = reads.find((kind) => whyUnknown(kind, target) !== null);
  return missing === undefined ? null : whyUnknown(missing, target);
}
