import type { Json } from '@qflow/checkers';
import type { Cluster, ClusterNode } from '../cluster/cluster.ts';
import { clockJumped } from '../cluster/harms/clock-jumped.ts';
import type { Fault, Proof } from './fault.ts';
import { control, harmEach } from './fault-options.ts';
import { verifyUntil } from './verify-until.ts';

const VERIFY_MS = 5_000;
const OBSERVE_MS = 500;
/** A `Date` header has whole seconds, and servers cache it for another. */
const DATE_ERROR_MS = 3_000;

/** By node: the time in its `Date` header, less the run's time. */
type Offsets = Readonly<Record<string, number>>;

/** `skewClock` for a program that does not skew its own clock. No environment can change the rate of such a clock. */
export function jumpClock(skew: Fault, { aheadMs, rate }: { readonly aheadMs: number; readonly rate: number }): Fault {
  const isVisible = Math.abs(aheadMs) > 2 * DATE_ERROR_MS;
  return {
    ...skew,
    needs: [rate === 1 ? clockJumped.name : 'clocks.rate'],
    traits: ['suspends-liveness'],

    async inject(cluster, victims, healing) {
      const before = isVisible ? await dateOffsets(cluster) : {};
      await harmEach(cluster, victims, healing, clockJumped, () => ({ aheadMs }));
      return before;
    },

    prove: (cluster, victims, before) =>
      verifyUntil(cluster, VERIFY_MS, () => verifyOffset(cluster, victims, aheadMs, before as Offsets)),

    // Some servers never let their `Date` go back, so only the patch is verified.
    proveHealed: (cluster, victims) => verifyOffset(cluster, victims, 0, {}),
  };
}

/** Reads the offset back from the processes. A node that sends a `Date` header has to show it there, too. */
async function verifyOffset(
  cluster: Cluster,
  victims: readonly ClusterNode[],
  aheadMs: number,
  before: Offsets,
): Promise<Proof> {
  const now = victims.some(({ name }) => name in before) ? await dateOffsets(cluster) : {};
  const evidence: Json[] = [];
  for (const node of victims) {
    const { name } = node;
    const patchedMs = await control(cluster, 'harms').account(clockJumped, node);
    if (patchedMs !== Math.round(aheadMs)) {
      return { proved: false, reason: `the clock offset of ${name} is ${patchedMs} ms` };
    }
    const shownMs = name in before && name in now ? Math.round(now[name]! - before[name]!) : null;
    if (shownMs !== null && Math.abs(shownMs - aheadMs) > DATE_ERROR_MS) {
      return { proved: false, reason: `the Date header of ${name} moved by ${shownMs} ms, not by ${aheadMs} ms` };
    }
    evidence.push({ node: name, aheadMs: shownMs ?? aheadMs, by: shownMs === null ? 'process memory' : 'Date header' });
  }
  return { proved: true, evidence };
}

async function dateOffsets(cluster: Cluster): Promise<Offsets> {
  const observations = await cluster.observe(OBSERVE_MS);
  const nowMs = cluster.clock.nowNs() / 1e6;
  return Object.fromEntries(
    observations.flatMap(({ node, dateMs }) => (dateMs === undefined ? [] : [[node.name, dateMs - nowMs]])),
  );
}
