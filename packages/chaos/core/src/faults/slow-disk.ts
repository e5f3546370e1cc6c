import type { Json } from '@qflow/checkers';
import * as z from 'zod';
import type { Cluster, ClusterNode } from '../cluster/cluster.ts';
import { diskSlowed } from '../cluster/harms/disk-slowed.ts';
import { describeSelection } from '../cluster/selection.ts';
import { diskRule } from './disk-rule.ts';
import type { Fault } from './fault.ts';
import { control, type FaultOptions, faultDataSchema, harmEach, leftOn } from './fault-options.ts';

/** Shorter ones are lost among those of a sound disk; longer ones would keep a node from hearing anything. */
const syncMs = z.number().min(20).max(1_000);
const options = {
  /** By how much each sync takes longer, in milliseconds, at intensity 0 and at intensity 1: between them in proportion. */
  syncMs: z.tuple([syncMs, syncMs]).default([50, 500]),
  intensity: z.number().min(0).max(1).default(0.5),
};

export const slowDiskSchema = faultDataSchema('slow-disk', options);

export type SlowDiskOptions = FaultOptions &
  Partial<{ readonly syncMs: readonly [atLeast: number, atMost: number]; readonly intensity: number }>;

/** So many slow syncs are proof enough, and are waited for so long. */
const SYNCS = 2;
const SEEN_WITHIN_MS = 6_000;
/** So long after the undo a node that syncs at all has begun to: a sync that waits yet is over by then. */
const HEALED_WITHIN_MS = 2_000;
const POLL_MS = 20;
/** Timers count whole milliseconds, on another clock. */
const TIMER_MS = 2;

/**
 * Delays every sync of a node's logs, as a worn or overloaded disk does. The node stands still meanwhile.
 *
 * The heal makes the disk quick again. The harm ends with the process, too.
 */
export function slowDisk(asked: SlowDiskOptions): Fault {
  const { nodes, syncMs: range, intensity } = slowDiskSchema.parse({ kind: 'slow-disk', ...asked });
  const [least, most] = range;
  const longerMs = Math.round(least + (most - least) * intensity);
  const isSlow = (tookMs: number): boolean => tookMs >= longerMs - TIMER_MS;

  const byNode: Fault = {
    name: 'slow-disk',
    wording: { nodes: 'given slow disks' },
    data: { kind: 'slow-disk', nodes, syncMs: range, intensity },
    needs: [diskSlowed.name],
    nodes,
    describe: () => `slow the disk of ${describeSelection(nodes)}: each sync takes ${longerMs} ms longer`,
    atIntensity: (wanted) => slowDisk({ nodes, syncMs: range, intensity: wanted }),

    async inject(cluster, victims, healing) {
      await harmEach(cluster, victims, healing, diskSlowed, () => ({ syncMs: longerMs }));
      // From here on each sync that begins has its wait.
      return { longerMs, sinceNs: cluster.clock.nowNs() };
    },

    /** What the disks' own records say, which need no word from nodes that stand still. */
    async prove(cluster, victims, captured) {
      const { sinceNs } = captured as unknown as { readonly sinceNs: number };
      const seen: Took[] = [];
      for (const node of victims) {
        const took = await tookSince(cluster, node, sinceNs, SEEN_WITHIN_MS, (syncs) => syncs.length >= SYNCS);
        const quick = took.find((tookMs) => !isSlow(tookMs));
        if (quick !== undefined) {
          return { proved: false, reason: `${node.name} synced in ${quick} ms, not in ${longerMs} ms or more` };
        }
        if (took.length < SYNCS) {
          return { proved: false, reason: `${node.name} synced ${took.length} times in ${SEEN_WITHIN_MS} ms` };
        }
        seen.push({ node: node.name, tookMs: took });
      }
      return { proved: true, evidence: { longerMs, syncs: seen as Json } };
    },

    async proveHealed(cluster, victims) {
      const left = await leftOn(cluster, victims, diskSlowed);
      if (left !== null) return { proved: false, reason: left };
      const sinceNs = cluster.clock.nowNs();
      const seen: Took[] = [];
      for (const node of victims) {
        const took = await tookSince(cluster, node, sinceNs, HEALED_WITHIN_MS, (syncs) =>
          syncs.some((tookMs) => !isSlow(tookMs)),
        );
        // Another fault may have slowed it anew meanwhile: that one is healed in its turn.
        const isAnew = (await leftOn(cluster, [node], diskSlowed)) !== null;
        if (!isAnew && took.length > 0 && took.every(isSlow)) {
          return { proved: false, reason: `${node.name} still syncs in ${took.at(-1)} ms` };
        }
        seen.push({ node: node.name, tookMs: took });
      }
      return { proved: true, evidence: healed(seen) };
    },
  };
  const fallback: Fault = {
    ...diskRule(byNode, { rule: 'slow', value: { syncMs: longerMs }, call: 'sync' }),
    atIntensity: (wanted) => byNode.atIntensity!(wanted).fallback!,
  };
  return { ...byNode, fallback };
}

/** A type alias: it is JSON, which interfaces never are. */
type Took = { readonly node: string; readonly tookMs: readonly number[] };

/** Of a node that has nothing to sync, nothing more can be seen than that its disk is not held any more. */
function healed(syncs: readonly Took[]): Json {
  const idle = syncs.filter(({ tookMs }) => tookMs.length === 0).map(({ node }) => node);
  if (idle.length === 0) return { syncs: syncs as Json };
  const note = `${idle.join(', ')} synced nothing within ${HEALED_WITHIN_MS} ms; no disk is held slow`;
  return { syncs: syncs as Json, note };
}

/** How long each sync took, in milliseconds, that began after an instant: once they are enough, or as many as came in time. */
async function tookSince(
  cluster: Cluster,
  node: ClusterNode,
  sinceNs: number,
  withinMs: number,
  areEnough: (tookMs: readonly number[]) => boolean,
): Promise<readonly number[]> {
  const { clock } = cluster;
  const disks = control(cluster, 'disks');
  const endNs = sinceNs + withinMs * 1e6;
  for (;;) {
    const syncs = (await disks.syncs(node)).filter(({ beganNs }) => beganNs > sinceNs);
    const took = syncs.map(({ beganNs, endedNs }) => Math.round((endedNs - beganNs) / 1e5) / 10);
    if (areEnough(took) || clock.nowNs() >= endNs) return took;
    await clock.sleep(POLL_MS);
  }
}
