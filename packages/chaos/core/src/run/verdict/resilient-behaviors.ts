import type { Measured } from '../../metrics/measured.ts';
import type { ExperimentResult, ResilientBehavior } from '../../result/result.ts';

/** Events by which any node can say how it recovered, in words for people. */
const mechanisms: Readonly<Record<string, string>> = {
  'view-change': 'went on under another leader',
  'leader-skipped': 'skipped a failed leader',
  'leader-returned': 'took a recovered leader back',
  'catch-up': 'caught up from its peers',
  observing: 'held back its votes until it was safe to vote',
  voting: 'votes again',
  evidence: 'recorded proof of misbehaviour',
  'quorum-lost': 'turned degraded: it answers, and decides nothing',
  'circuit-opened': 'opened the circuit to a peer out of reach',
  'circuit-closed': 'closed the circuit to a peer that was back',
  'connections-shed': 'refused clients beyond its bulkhead',
  'sync-finished': 'took a snapshot from its peers',
  'sync-resumed': 'went on with a snapshot where it had stopped',
  'storage-recovered': 'held still while its disk refused writes, and went on when it took them',
  'log-set-aside': 'set a damaged log aside',
};

/** What a system did right, from the events of its own nodes after the first proved harm. Only where the experiment passed. */
export function resilientBehaviorsOf(
  { id, verdict }: Pick<ExperimentResult, 'id' | 'verdict'>,
  { harms, nodeEvents }: Measured,
  ofTarget: typeof mechanisms = {},
): readonly ResilientBehavior[] {
  const [first] = harms;
  if (verdict !== 'pass' || first === undefined) return [];

  return Object.entries({ ...mechanisms, ...ofTarget }).flatMap(([mechanism, behavior]): ResilientBehavior[] => {
    const seen = nodeEvents.filter(({ event, atMs }) => event === mechanism && atMs >= first.atMs);
    if (seen.length === 0) return [];
    const nodes = [...new Set(seen.map(({ node }) => node))].sort();
    return [{ experiment: id, behavior, mechanism, evidence: { times: seen.length, nodes, firstAtMs: seen[0]!.atMs } }];
  });
}
