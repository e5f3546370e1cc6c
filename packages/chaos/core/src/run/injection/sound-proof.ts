import type { Proof } from '../../faults/fault.ts';
import { proofSchema } from '../../result/result.ts';

/** What a fault says as its proof, if it is one: it has the shape of a proof, and its evidence can be written down. */
export function soundProof(said: unknown): Proof {
  const checked = proofSchema.safeParse(said);
  if (!checked.success) return { proved: false, reason: 'what it gave as a proof is none' };
  try {
    JSON.stringify(said);
  } catch {
    return { proved: false, reason: 'its evidence cannot be written down' };
  }
  const { proved, reason = 'it gave no reason' } = checked.data;
  return proved ? (said as Proof) : { proved, reason };
}
