import type { Json } from '@qflow/checkers';
import * as z from 'zod';
import type { Cluster, ClusterNode } from '../cluster/cluster.ts';
import { diskFull } from '../cluster/harms/disk-full.ts';
import { describeSelection } from '../cluster/selection.ts';
import { diskRule } from './disk-rule.ts';
import type { Fault } from './fault.ts';
import { control, faultDataSchema, harmEach, leftOn, type OptionsOf } from './fault-options.ts';

export const fullDiskSchema = faultDataSchema('full-disk', {
  /** How long the proof waits for other nodes to write on. Default 6,000. */
  provedWithinMs: z.number().positive().max(9_000).optional(),
  /** Frees the disk after a second, and reboots the node a second later: some losses show only at the next start. */
  reboot: z.boolean().optional(),
});

/** So often the log of another node has to have changed while that of a victim stayed as it was. */
const CHANGES = 8;
const POLL_MS = 50;
const SEEN_WITHIN_MS = 6_000;
/** How long a node may take to say how it is. */
const SAYS_WITHIN_MS = 300;

/**
 * Fills a node's disk, so that space runs out in the middle of a write to its logs.
 *
 * The heal gives the disk space again. The node's next life has space, too.
 */
export function fullDisk({ nodes, provedWithinMs, reboot }: OptionsOf<typeof fullDiskSchema>): Fault {
  const byNode: Fault = {
    name: 'full-disk',
    wording: { nodes: 'left without disk space' },
    data: {
      kind: 'full-disk',
      nodes,
      ...(provedWithinMs === undefined ? {} : { provedWithinMs }),
      ...(reboot && { reboot }),
    },
    needs: [diskFull.name],
    nodes,
    describe: () => `fill the disk of ${describeSelection(nodes)}${reboot ? ', free it, and reboot' : ''}`,

    async inject(cluster, victims, healing) {
      await harmEach(cluster, victims, healing, diskFull, () => ({}));
      return victims.map(({ name }) => name);
    },

    /** What lies on the disks: the others write on, and the victims' logs stay as they are. What they say of it is for the checks. */
    async prove(cluster, victims) {
      const growing = await growingVictim(cluster, victims, provedWithinMs ?? SEEN_WITHIN_MS);
      if (growing !== null) return { proved: false, reason: growing };
      const observed = await cluster.observe(SAYS_WITHIN_MS);
      const says = victims.map(({ name }) => {
        return [name, observed.find(({ node }) => node.name === name)?.condition ?? null] as const;
      });
      return { proved: true, evidence: { othersWroteOn: CHANGES, says: Object.fromEntries(says) } };
    },

    /** Nothing holds the disks, and whoever runs on one has found room: it does not say any more that it fails. */
    async proveHealed(cluster, victims) {
      const left = await leftOn(cluster, victims, diskFull);
      if (left !== null) return { proved: false, reason: left };
      const endNs = cluster.clock.nowNs() + SEEN_WITHIN_MS * 1e6;
      for (;;) {
        const failing = (await cluster.observe(SAYS_WITHIN_MS)).find(
          ({ node, condition }) => condition === 'failing' && victims.some(({ name }) => name === node.name),
        );
        if (failing === undefined) return { proved: true, evidence: { full: [], failing: [] } };
        if (cluster.clock.nowNs() >= endNs)
          return { proved: false, reason: `${failing.node.name} says that it fails still` };
        await cluster.clock.sleep(POLL_MS);
      }
    },
  };
  const rule = { rule: 'full', value: true, call: 'write that needs new space' } as const;
  return reboot ? diskRule(byNode, { ...rule, reboot: 'later' }) : { ...byNode, fallback: diskRule(byNode, rule) };
}

/** Why a victim's disk is not known to be full, or null. */
async function growingVictim(
  cluster: Cluster,
  victims: readonly ClusterNode[],
  withinMs: number,
): Promise<string | null> {
  const { clock } = cluster;
  const disks = control(cluster, 'disks');
  const isVictim = ({ name }: ClusterNode): boolean => victims.some((victim) => victim.name === name);
  const look = (): Promise<Json[]> => Promise.all(cluster.nodes.map((node) => disks.logDigest(node)));
  const endNs = clock.nowNs() + withinMs * 1e6;
  let before = await look();
  let changes = 0;
  let reason = 'no other node had anything to write';
  while (changes < CHANGES) {
    if (clock.nowNs() >= endNs) return reason;
    await clock.sleep(POLL_MS);
    const now = await look();
    const changed = cluster.nodes.filter((_, place) => now[place] !== before[place]);
    const growing = changed.find(isVictim);
    if (growing !== undefined) {
      // What it was writing when its disk was filled may have come in between.
      changes = 0;
      reason = `the log of ${growing.name} goes on changing`;
    } else if (changed.length > 0) {
      changes += 1;
    }
    before = now;
  }
  return null;
}
