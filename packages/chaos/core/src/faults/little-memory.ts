import type { Json } from '@qflow/checkers';
import type { Cluster, ClusterNode } from '../cluster/cluster.ts';
import { type MemoryHeld, memoryLimited } from '../cluster/harms/memory-limited.ts';
import { describeSelection } from '../cluster/selection.ts';
import type { Fault } from './fault.ts';
import { control, faultDataSchema, harmEach, type OptionsOf } from './fault-options.ts';

const options = {
  /** What the node may take beyond what it holds. 0: nothing any more, by which it ends as soon as it asks. */
  megabytes: memoryLimited.level.shape.megabytes.default(60),
};

export const littleMemorySchema = faultDataSchema('little-memory', options);

const POLL_MS = 20;
/** Whoever works asks for memory many times a second, unless it has all that it needs already. */
const ENDS_WITHIN_MS = 5_000;

/**
 * Limits how much more memory a running node may take; the kernel refuses what it asks for beyond.
 *
 * Needs no privilege. The heal gives the process its limit back, which ends with the process, too. A node that was
 * left nothing, and ended of it, is started again.
 */
export function littleMemory(asked: OptionsOf<typeof littleMemorySchema>): Fault {
  const { nodes, megabytes } = littleMemorySchema.parse({ kind: 'little-memory', ...asked });
  const endsThem = megabytes === 0;

  return {
    name: 'little-memory',
    wording: { nodes: 'left short of memory' },
    data: { kind: 'little-memory', nodes, megabytes },
    needs: endsThem ? [memoryLimited.name, 'processes.restart'] : [memoryLimited.name],
    nodes,
    describe: () =>
      `leave ${describeSelection(nodes)} ${endsThem ? 'no memory to ask for' : `${megabytes} MB of memory to take`}`,

    async inject(cluster, victims, healing) {
      const before = await Promise.all(victims.map(async (node) => (await memoryOf(cluster, node)).limit));
      if (endsThem) {
        await Promise.all(victims.map(({ name }) => healing.register({ undo: 'processes.start', node: name })));
      }
      await harmEach(cluster, victims, healing, memoryLimited, () => ({ megabytes }));
      return { before };
    },

    /** By the kernel's word: of what they may hold. Those that were left nothing have time to end of it first. */
    async prove(cluster, victims, captured) {
      const { before } = captured as unknown as Captured;
      const ended = endsThem ? await endedAmong(cluster, victims) : [];
      const living = victims.filter((node) => !ended.includes(node));
      const memory = await Promise.all(living.map((node) => memoryOf(cluster, node)));
      const free = living.find((node, place) => !isLower(memory[place]!.limit, before[victims.indexOf(node)]!));
      if (free !== undefined) return { proved: false, reason: `${free.name} may take as much memory as before` };
      const held = living.map(({ name }, place): Json => ({ node: name, ...memory[place]! }));
      return {
        proved: true,
        evidence: endsThem ? { ended: ended.map(({ name }) => name), living: held } : { megabytes: held },
      };
    },

    async proveHealed(cluster, victims, captured) {
      const { before } = captured as unknown as Captured;
      const processes = control(cluster, 'processes');
      for (const [place, node] of victims.entries()) {
        const state = await processes.state(node);
        if (state !== 'running') return { proved: false, reason: `${node.name} is ${state}` };
        const { limit } = await memoryOf(cluster, node);
        if (isLower(limit, before[place]!)) {
          return { proved: false, reason: `${node.name} may hold ${limit} MB of memory still` };
        }
      }
      return { proved: true, evidence: { limits: [...before] } };
    },
  };
}

type Captured = { readonly before: readonly (number | null)[] };

/** Those that are gone once all of them are, or in time. */
async function endedAmong(cluster: Cluster, victims: readonly ClusterNode[]): Promise<readonly ClusterNode[]> {
  const processes = control(cluster, 'processes');
  const endNs = cluster.clock.nowNs() + ENDS_WITHIN_MS * 1e6;
  for (;;) {
    const states = await Promise.all(victims.map((node) => processes.state(node)));
    const ended = victims.filter((_, place) => states[place] === 'gone');
    if (ended.length === victims.length || cluster.clock.nowNs() >= endNs) return ended;
    await cluster.clock.sleep(POLL_MS);
  }
}

const isLower = (limit: number | null, before: number | null): boolean =>
  limit !== null && (before === null || limit < before);

const memoryOf = async (cluster: Cluster, node: ClusterNode): Promise<MemoryHeld> =>
  (await control(cluster, 'harms').account(memoryLimited, node)) as unknown as MemoryHeld;
