import type { Cluster } from '../cluster/cluster.ts';
import type { Proof } from './fault.ts';

const POLL_MS = 100;

/** Repeats a verification until it succeeds. Resolves with its last failure after the timeout. */
export async function verifyUntil({ clock }: Cluster, timeoutMs: number, verify: () => Promise<Proof>): Promise<Proof> {
  const endNs = clock.nowNs() + timeoutMs * 1e6;
  for (;;) {
    const proof = await verify();
    if (proof.proved || clock.nowNs() >= endNs) return proof;
    await clock.sleep(POLL_MS);
  }
}
