import { type History, isFaultEvent, type Operation, operations } from '@qflow/checkers';

/**
 * The operations that met no failover. Each fault excuses one gap between acknowledged writes, the longest first, if the
 * gap is within the promised time. Without a promise nothing is excused.
 */
export function outsideFailovers(history: History, failoverMs: number | undefined): readonly Operation[] {
  const all = operations(history);
  if (failoverMs === undefined) return all;
  const acknowledgedNs = all
    .filter(({ f, outcome }) => f !== 'read' && outcome === 'ok')
    .map(({ completion }) => completion!.time)
    .sort((one, other) => one - other);
  const gaps = acknowledgedNs
    .slice(1)
    .map((toNs, place) => ({ fromNs: acknowledgedNs[place]!, toNs }))
    .filter(({ fromNs, toNs }) => toNs - fromNs <= failoverMs * 1e6)
    .sort((one, other) => other.toNs - other.fromNs - (one.toNs - one.fromNs))
    .slice(0, history.events.filter((event) => isFaultEvent(event) && event.phase === 'proved').length);
  return all.filter(
    ({ phase, invocation: { time } }) =>
      phase === 'baseline' || !gaps.some(({ fromNs, toNs }) => time > fromNs && time < toNs),
  );
}
