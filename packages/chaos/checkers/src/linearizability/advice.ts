import type { Evidence } from '../verdict.ts';

/** Applies only where the counterexample ends with a read that contradicts the response of another node. */
export function staleReadAdvice(evidence: readonly Evidence[]): string | undefined {
  const responses = evidence.filter(({ type, node }) => type === 'ok' && typeof node === 'string');
  const [earlier, last] = responses.sort((one, other) => Number(one.time) - Number(other.time)).slice(-2);
  if (earlier === undefined || last?.f !== 'read' || last.node === earlier.node) return undefined;
  return `Have ${last.node} confirm a read with a majority, or with a leader that surely still leads: it answered without what ${earlier.node} had told a client before.`;
}
