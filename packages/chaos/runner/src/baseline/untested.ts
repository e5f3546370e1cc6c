import {
  ENDPOINTS_TESTED,
  type ExperimentResult,
  endpointFrom,
  type KnownCoverage,
  KnownTraffic,
  type Unit,
  WHOLE_TRAFFIC,
  whyUntested,
} from '@qflow/core';

/** The result of a shard under a baseline file that only the merge has. */
export function withKnownUntested(detail: ExperimentResult, coverage: KnownCoverage | undefined): ExperimentResult {
  const check = detail.checks.find(({ name }) => name === ENDPOINTS_TESTED);
  if (coverage === undefined || check === undefined || !detail.endpoints?.length) return detail;
  const reached = detail.endpoints.filter(({ requests }) => requests > 0);
  const known = new KnownTraffic(
    coverage,
    reached.map(({ name }) => name),
    detail.isPartial === true,
  );
  const isRecordingWhole = ![...(detail.warnings ?? []), ...(detail.accepted ?? [])].some(
    ({ name }) => name === WHOLE_TRAFFIC,
  );
  const wasGone = (name: string) => detail.endpoints!.some((one) => one.name === name && one.cause === 'gone');
  // A result lists no reads, so only a shard can tell one that is gone from one that has stopped writing.
  const mayBeRead = (name: string) => name.startsWith('GET ') || detail.leftOut?.some(({ what }) => what === name);
  const gone = known.gone(isRecordingWhole).filter(({ name }) => !mayBeRead(name) || wasGone(name));
  const markOf = (unit: Unit) => unit.outcome === 'untested' && known.excuses(unit) && { isKnown: true as const };
  const endpoints = [
    ...detail.endpoints
      .filter(({ name }) => !gone.some((one) => one.name === name))
      .map((one) =>
        one.paths === undefined
          ? { ...one, ...markOf(one) }
          : endpointFrom(
              one,
              one.paths.map((path) => ({ ...path, ...markOf({ ...path, name: one.name }) })),
            ),
      ),
    ...gone,
  ];

  const why = whyUntested(endpoints);
  if (why === whyUntested(detail.endpoints)) return { ...detail, endpoints };
  const verdict = why === undefined ? 'pass' : 'inconclusive';
  // The check comes last, so it gives the reason only where nothing else is open.
  const revised = (own: Pick<ExperimentResult, 'verdict' | 'reason'>) =>
    own.verdict === 'pass' || own.reason === `${check.name}: ${check.reason}`
      ? ({
          verdict,
          reason: why === undefined ? 'the baseline file names each untested endpoint' : `${check.name}: ${why}`,
        } as const)
      : { verdict: own.verdict, reason: own.reason };
  return {
    ...detail,
    ...revised(detail),
    ...(detail.withoutFindings && { withoutFindings: revised(detail.withoutFindings) }),
    checks: detail.checks.map((one) =>
      one === check ? { name: one.name, verdict, ...(why && { reason: why }), evidence: [] } : one,
    ),
    endpoints,
  };
}
