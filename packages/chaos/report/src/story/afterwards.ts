import { describeLack, type ExperimentResult } from '@qflow/core';
import { isOfApplication } from '../details.ts';
import { duration } from '../quantities.ts';
import { listed, readable } from './wording.ts';

export const isRecovery = (check: string): boolean => ['back-to-steady-state', 'recovers'].includes(check);
export const isExit = (check: string): boolean => ['stays-up', 'lives'].includes(check);

/** What came back after the harm, how late, and what never did. */
export function afterwards(detail: ExperimentResult): readonly string[] {
  const { faults, residue, phases } = detail;
  if (phases.length === 0) return [];
  const lost = faults.filter(
    ({ injectedAtMs, proof, healed }) => injectedAtMs !== null && proof.proved && !healed.proved,
  );
  return [
    ...restart(detail),
    ...(detail.cases === undefined ? service(detail) : []),
    ...lost.map(
      ({ nodes, healed }) =>
        `${listed(nodes) || 'it'} did not come back: ${readable(healed.reason ?? 'the cause is unknown')}`,
    ),
    ...residue.map(({ what, remedy }) => `left behind: ${readable(what)} (${remedy})`),
  ];
}

/** A killed process counts as healed once it is ready again, so the time after the healing leaves out its start. */
function restart({ faults }: ExperimentResult): readonly string[] {
  const last = faults.findLast(({ isRestarted, healed }) => isRestarted && healed.proved);
  const tookMs = last === undefined ? 0 : last.healedAtMs! - last.removalAtMs!;
  return last === undefined || tookMs < 1 ? [] : [`${listed(last.nodes)} took ${duration(tookMs)} to restart`];
}

function service(detail: ExperimentResult): readonly string[] {
  const { liveness, checks } = detail;
  if (liveness === undefined) return ['the run ended before the system could recover'];
  const { madeProgress, firstServedAfterMs, withinMs, could } = liveness;
  const allowed = duration(withinMs);
  if (!madeProgress) {
    const why = could
      ? ', although enough nodes were there'
      : `: ${readable(describeLack(liveness, detail.clusterSize))}`;
    // An application has no quorum that would explain it.
    return [`nothing was served in the ${allowed} after the last healing${isOfApplication(detail) ? '' : why}`];
  }
  const recovery = checks.find(({ name }) => isRecovery(name));
  const [found] = (recovery?.evidence ?? []) as readonly { readonly tookMs?: number }[];
  const isOfSeveral = (detail.recoveries?.length ?? 0) > 1;
  const back =
    recovery?.verdict === 'pass' && found?.tookMs !== undefined
      ? [
          isOfSeveral
            ? `the longest recovery took ${duration(found.tookMs)}`
            : `all was as before ${duration(found.tookMs)} after it`,
        ]
      : recovery?.verdict === 'fail'
        ? [isOfSeveral ? `a recovery took longer than ${allowed}` : `it was not as before within ${allowed}`]
        : [];
  if (detail.metrics.availability?.value === 1 && recovery?.verdict === 'pass') return ['every request was served'];
  const first = firstServedAfterMs ?? 0;
  return [`served again ${first < 1 ? 'right' : duration(first)} after the last healing`, ...back];
}
