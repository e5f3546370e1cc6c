import { isEqual } from 'es-toolkit/predicate';
import type { Measured } from '../../metrics/measured.ts';
import type { ExperimentResult, ResilientBehavior } from '../../result/result.ts';
import type { Failover, Stage } from '../stage.ts';

/** Events by which any node can say how it recovered, in words for people. */
const mechanisms: Readonly<Record<string, string>> = {
  'view-change': 'went on under another leader',
  'leader-skipped': 'skipped a failed leader',
  'leader-returned': 'took a recovered leader back',
  'catch-up': 'caught up from its peers',
  observing: 'held back its votes until it was safe to vote',
  voting: 'votes again',
  evidence: 'recorded proof of misbehaviour',
  accusation: 'put evidence of misbehaviour into the chain',
  'quorum-lost': 'turned degraded: it answers, and decides nothing',
  'circuit-opened': 'opened the circuit to a peer out of reach',
  'circuit-closed': 'closed the circuit to a peer that was back',
  'connections-shed': 'refused clients beyond its bulkhead',
  'sync-finished': 'took a snapshot from its peers',
  'sync-resumed': 'went on with a snapshot where it had stopped',
  'storage-recovered': 'held still while its disk refused writes, and went on when it took them',
  'log-set-aside': 'set a damaged log aside',
};

/** Events by which nodes report a failover themselves. */
const failoverEvents: readonly (string | undefined)[] = ['view-change', 'leader-skipped'];

type Detail = Pick<ExperimentResult, 'id' | 'verdict' | 'faults'>;
type Waits = Pick<Stage, 'failovers' | 'hasLeaders'>;

/** The recovery mechanisms of a passed experiment: those that its nodes reported, and the failovers that the run has seen. */
export function resilientBehaviorsOf(
  detail: Detail,
  run: Pick<Measured, 'harms' | 'nodeEvents'>,
  waits: Waits,
  ofTarget: typeof mechanisms = {},
): readonly ResilientBehavior[] {
  if (detail.verdict !== 'pass') return [];
  const reported = reportedByNodes(detail.id, run, { ...mechanisms, ...ofTarget });
  const hasReportedFailover = reported.some(({ mechanism }) => failoverEvents.includes(mechanism));
  return hasReportedFailover ? reported : [...seenByRun(detail, waits), ...reported];
}

/** Only events after the first verified fault count. */
function reportedByNodes(
  experiment: string,
  { harms: [first], nodeEvents }: Pick<Measured, 'harms' | 'nodeEvents'>,
  known: typeof mechanisms,
): readonly ResilientBehavior[] {
  if (first === undefined) return [];
  return Object.entries(known).flatMap(([mechanism, behavior]): ResilientBehavior[] => {
    const seen = nodeEvents.filter(({ event, atMs }) => event === mechanism && atMs >= first.atMs);
    if (seen.length === 0) return [];
    const nodes = [...new Set(seen.map(({ node }) => node))].sort();
    return [{ experiment, behavior, mechanism, evidence: { times: seen.length, nodes, firstAtMs: seen[0]!.atMs } }];
  });
}

/** Service without the victims shows a change of leader only if a victim is known to have led. */
function seenByRun({ id, faults }: Detail, { failovers, hasLeaders }: Waits): readonly ResilientBehavior[] {
  const hitsLeader = ({ fault, nodes }: Failover): boolean => {
    const records = faults.filter((record) => record.fault === fault && isEqual(record.nodes, nodes));
    return hasLeaders && records.length > 0 && records.every(selectsLeader);
  };
  const behaviorOf = (mechanism: string, behavior: string, seen: readonly Failover[]): ResilientBehavior[] => {
    if (seen.length === 0) return [];
    const evidence = {
      times: seen.length,
      faults: [...new Set(seen.map(({ fault }) => fault))],
      faultyNodes: [...new Set(seen.flatMap(({ nodes }) => nodes))].sort(),
      longestWaitMs: Math.round(Math.max(...seen.map(({ waitedMs }) => waitedMs))),
    };
    return [{ experiment: id, behavior, mechanism, evidence }];
  };
  const served = failovers.filter(({ missing }) => missing === null);
  const ofOthers = served.filter((one) => !hitsLeader(one));
  return [
    ...behaviorOf('failover', 'replaced its faulty leader, and served again', served.filter(hitsLeader)),
    ...behaviorOf('redundancy', 'served without its faulty nodes', ofOthers),
  ];
}

function selectsLeader({ asked }: Detail['faults'][number]): boolean {
  const selection = Object(asked).fault?.nodes;
  return selection === 'leader' || selection?.role === 'leader';
}
