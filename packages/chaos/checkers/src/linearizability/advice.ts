import type { Evidence } from '../verdict.ts';

const promise = 'Reads and writes were not linearizable (promises.consistency).';

/** Blames a stale read only where the counterexample ends with a read that contradicts the response of another node. */
export function linearizabilityAdvice(evidence: readonly Evidence[]): string {
  const responses = evidence.filter(({ type, node }) => type === 'ok' && typeof node === 'string');
  const [earlier, last] = responses.sort((one, other) => Number(one.time) - Number(other.time)).slice(-2);
  if (earlier === undefined || last?.f !== 'read' || last.node === earlier.node)
    return `${promise} Check the consistency level of both, and whether a failover can promote a replica that lacks acknowledged writes.`;
  return `${promise} Check the read mode or consistency level: ${last.node} answered without what ${earlier.node} had told a client before. A node has to confirm a read with a majority, or with a leader that surely still leads.`;
}
