import type { Json } from '@qflow/checkers';
import type { Cluster, ClusterNode } from '../../cluster/cluster.ts';
import type { Healing, HealingScope } from '../../cluster/healing.ts';
import type { Opportunity } from '../../experiment/schedule.ts';
import { describeFault } from '../../faults/describe.ts';
import type { Fault } from '../../faults/fault.ts';
import type { Interval } from '../../metrics/measured.ts';
import { type FaultRecord, faultRecordSchema } from '../../result/result.ts';

/** One injection from the moment it is planned: what was asked, what was done, what was proved. */
export interface Injection {
  readonly opportunity: Opportunity;
  readonly scope: HealingScope;
  /** Undoes the stop of its victims at an event: `scope` itself, or another one where they go on before the fault is healed. */
  readonly stop: Healing;
  victims: readonly ClusterNode[];
  /** Names of those that count as harmed by it: its victims, or whom its cuts keep from every quorum. */
  harmed: readonly string[];
  /** The other faults that kept its victims down when it came. */
  downBy: readonly Injection[];
  /** The node that wrote the log line which it waited for. */
  loggedBy?: ClusterNode | undefined;
  /** What the fault captured when it was injected. */
  captured: Json;
  state: 'planned' | 'refused' | 'injected' | 'healed';
  /** Its removal has begun. */
  isEnding?: true;
  reason?: string;
  injectedAtMs: number | null;
  healedAtMs: number | null;
  removalAtMs?: number;
  lapse?: FaultRecord['lapse'];
  proof: FaultRecord['proof'];
  healed: FaultRecord['healed'];
}

/** Nodes run behind harmed links. By its needs, since a user's own fault may be made of others and say no more. */
const letsVictimsRun = ({ needs }: Fault): boolean =>
  needs.some((need) => need.startsWith('links.')) && !needs.includes('processes.pause');

export const planned = (opportunity: Opportunity, scope: HealingScope): Injection => ({
  opportunity,
  scope,
  stop: letsVictimsRun(opportunity.entry.fault) ? scope.scope() : scope,
  victims: [],
  harmed: [],
  downBy: [],
  captured: null,
  state: 'planned',
  injectedAtMs: null,
  healedAtMs: null,
  proof: { proved: false, reason: 'it was not injected' },
  healed: { proved: false, reason: 'it was not injected' },
});

const limits: readonly string[] = ['resources.memory', 'resources.descriptors', 'resources.cpu', 'clocks.jump'];

/** Whether a fault in force does nothing but set a limit that another fault has set on one of its nodes too. */
export function sharesLimit({ state, isEnding, proof, opportunity, victims }: Injection, other: Injection): boolean {
  const { needs } = opportunity.entry.fault;
  const isInForce = state === 'injected' && proof.proved && isEnding !== true;
  return (
    isInForce &&
    needs.length > 0 &&
    needs.every((need) => limits.includes(need) && other.opportunity.entry.fault.needs.includes(need)) &&
    victims.some((node) => other.victims.includes(node))
  );
}

/** As it stands in the result. */
export function recordOf(injection: Injection, cluster: Cluster): FaultRecord {
  const { opportunity, victims, state, injectedAtMs, healedAtMs, removalAtMs, proof, healed, loggedBy } = injection;
  const { entry, lastsMs, offsetMs = 0 } = opportunity;
  const atMs = offsetMs + opportunity.atMs;
  const reason = injection.reason ?? opportunity.leftOut ?? undefined;
  // Malformed wording of an untyped fault must not keep the result from being written.
  const wording = faultRecordSchema.shape.wording.safeParse(entry.fault.wording).data;
  const wasDone = state === 'injected' || state === 'healed';
  const when: Json = 'when' in entry.starts ? { ...entry.starts.when, where: entry.starts.when.where ?? {} } : null;

  return {
    fault: entry.fault.name,
    ...(wording === undefined ? {} : { wording }),
    description: describeFault(entry.fault),
    nodes: victims.map(({ name }) => name),
    ...(wasDone ? linksOf(injection, cluster) : {}),
    asked: { fault: entry.fault.data, atMs, lastsMs, when, ...(entry.onLog && { log: entry.onLog.pattern }) },
    effective: wasDone
      ? {
          nodes: victims.map(({ name }) => name),
          injectedAtMs,
          healedAtMs,
          ...(loggedBy && { loggedBy: loggedBy.name }),
        }
      : null,
    ...(reason === undefined ? {} : { reason }),
    ...(entry.isAuxiliary && { isAuxiliary: entry.isAuxiliary }),
    injectedAtMs,
    healedAtMs,
    ...(removalAtMs === undefined ? {} : { removalAtMs }),
    ...(removalAtMs !== undefined && entry.fault.needs.includes('processes.restart') && !entry.fault.restartsItself
      ? { isRestarted: true }
      : {}),
    ...(injection.lapse && { lapse: injection.lapse }),
    ...(cluster.services !== undefined && hidesCalls(entry) && { hidesCalls: true }),
    proof,
    healed,
  };
}

/** The time of each fault that was injected, up to the end of its removal. */
export const faultIntervals = (records: readonly FaultRecord[], nowMs: number): readonly Interval[] =>
  records.flatMap(({ injectedAtMs, healedAtMs }) =>
    injectedAtMs === null ? [] : { fromMs: injectedAtMs, toMs: healedAtMs ?? nowMs, isOver: healedAtMs !== null },
  );

/** Under these a new connection comes to nothing, or a sidecar ends with its counters. */
const outages: readonly string[] = ['processes.restart', 'links.refuse', 'links.cut'];

const hidesCalls = ({ fault, quiet }: Opportunity['entry']): boolean =>
  quiet === true || fault.needs.some((need) => outages.includes(need));

function linksOf({ opportunity, victims }: Injection, cluster: Cluster): Pick<FaultRecord, 'links'> {
  if (cluster.nodes.every(({ service }) => service === undefined)) return {};
  try {
    const { fault } = opportunity.entry;
    // A fault on the calls to a dependency does not list their links.
    const toVictims = cluster.nodes.flatMap(({ name: from }) => victims.map(({ name: to }) => ({ from, to })));
    const links = fault.links?.(cluster, victims) ?? (fault.cuts && toVictims.filter(({ from, to }) => from !== to));
    return links === undefined ? {} : { links: links.map(({ from, to }) => ({ from: String(from), to: String(to) })) };
  } catch {
    // A plugin's mistake must not keep the result from being written.
    return {};
  }
}
