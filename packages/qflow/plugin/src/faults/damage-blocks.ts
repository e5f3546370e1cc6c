import type { Json } from '@qflow/checkers';
import type { Cluster, ClusterNode, Fault } from '@qflow/core';
import { control, describeSelection, type FaultOptions, faultSchema } from '@qflow/core';
import * as z from 'zod';
import { blocksDamaged } from '../capabilities/blocks-damaged.ts';
import { qflowControl } from '../controls/controls.ts';
import { qflowExtension } from '../extension.ts';

export const damageBlocksSchema = faultSchema('damage-blocks', { amidOthers: z.boolean().optional() });

export interface DamageBlocksOptions extends FaultOptions {
  /** For swarm runs. A node without blocks is only killed. The heal waits for no repair, since other harm may prevent that. */
  readonly amidOthers?: boolean | undefined;
}

const POLL_MS = 50;

/**
 * Kills nodes, removes some of their blocks and swaps the content of others, then starts the nodes.
 *
 * Every checksum of the disk still holds: only a digest of the content tells that a block is another one. The framework
 * hashes the files itself, before and after; healed is a disk that has all of them again.
 */
export function damageBlocks({ nodes, amidOthers = false }: DamageBlocksOptions): Fault {
  const fault: Fault = {
    name: 'damage-blocks',
    wording: { nodes: 'killed and their blocks removed or swapped' },
    data: { kind: 'damage-blocks', nodes, ...(amidOthers ? { amidOthers } : {}) },
    needs: ['processes.kill', 'processes.restart', blocksDamaged.name],
    extension: qflowExtension,
    traits: ['loses-data'],
    nodes,
    describe: () => `kill ${describeSelection(nodes)}, remove some of their blocks and swap others`,

    async inject(cluster, victims, healing) {
      const processes = control(cluster, 'processes');
      await Promise.all(victims.map(({ name }) => healing.register({ undo: 'processes.start', node: name })));
      await Promise.all(victims.map((node) => processes.kill(node)));
      const before = await blocksOf(cluster, victims);
      const holders = victims.filter(({ name }) => !amidOthers || Object.keys(before[name] ?? {}).length > 0);
      await Promise.all(holders.map((node) => qflowControl(cluster, 'blocks').damage(node)));
      return before;
    },

    async prove(cluster, victims, captured) {
      const before = captured as Blocks;
      const after = await blocksOf(cluster, victims);
      for (const victim of victims) {
        const { name } = victim;
        const had = Object.entries(before[name] ?? {});
        const left = had.filter(([block, digest]) => after[name]?.[block] === digest).length;
        if (had.length === 0 && !amidOthers) return { proved: false, reason: `${name} had no block` };
        // Its death is all the harm that it got.
        if (had.length === 0 && (await control(cluster, 'processes').state(victim)) !== 'gone') {
          return { proved: false, reason: `${name} had no block, and still runs` };
        }
        if (left > 0) return { proved: false, reason: `${left} of ${had.length} blocks of ${name} are as before` };
      }
      const counted = victims.map(({ name }) => [name, Object.keys(before[name] ?? {}).length]);
      return { proved: true, evidence: { damaged: Object.fromEntries(counted) } };
    },
  };
  if (amidOthers) return fault;

  return {
    ...fault,
    async proveHealed(cluster, victims, captured) {
      const before = captured as Blocks;
      const missing = async (): Promise<number> => {
        const now = await blocksOf(cluster, victims);
        return victims.reduce((sum, { name }) => {
          const had = Object.entries(before[name] ?? {});
          return sum + had.filter(([block, digest]) => now[name]?.[block] !== digest).length;
        }, 0);
      };
      // Bounded by whoever asks.
      while ((await missing()) > 0) await cluster.clock.sleep(POLL_MS);
      return { proved: true, evidence: { missing: 0 } };
    },
  };
}

/** Digests of the blocks on the disk of each node, by name. */
type Blocks = Readonly<Record<string, Readonly<Record<string, string>>>>;

async function blocksOf(cluster: Cluster, nodes: readonly ClusterNode[]): Promise<Blocks & Json> {
  const found = await Promise.all(
    nodes.map(async (node) => [node.name, await qflowControl(cluster, 'blocks').digests(node)] as const),
  );
  return Object.fromEntries(found);
}
