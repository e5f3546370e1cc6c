import {
  type Cluster,
  type ClusterNode,
  describeSelection,
  type Fault,
  type FaultOptions,
  type Healing,
  partition,
} from '@qflow/core';
import type { PodControl } from './pod-control.ts';

const LONGEST_ROLLOUT_MS = 30 * 60_000;

const podsOf = ({ controls }: Pick<Cluster, 'controls'>): PodControl => controls?.pods as PodControl;

const awaitRestarts = (victims: readonly ClusterNode[], healing: Healing) =>
  Promise.all(victims.map(({ name }) => healing.register({ undo: 'processes.start', node: name })));

interface Ending {
  readonly name: string;
  readonly verb: 'delete' | 'evict' | 'keep-down';
  readonly done: string;
  end(pods: PodControl, node: ClusterNode, healing: Healing): Promise<unknown>;
}

const ending =
  ({ name, verb, done, end }: Ending) =>
  ({ nodes }: FaultOptions): Fault => ({
    name,
    wording: { nodes: done },
    data: { kind: name, nodes },
    needs: [`pods.${verb}`, 'processes.restart'],
    safe: true,
    nodes,
    describe: () => `${verb.replace('-', ' ')} the pod of ${describeSelection(nodes)}`,

    async inject(cluster, victims, healing) {
      await awaitRestarts(victims, healing);
      await Promise.all(victims.map((node) => end(podsOf(cluster), node, healing)));
      return null;
    },

    prove: async (cluster, victims) => ({
      proved: true,
      evidence: { exits: await Promise.all(victims.map(podsOf(cluster).exitOf)) },
    }),
  });

export const deletePod = ending({
  name: 'delete-pod',
  verb: 'delete',
  done: 'deleted',
  end: (pods, node) => pods.remove(node, 'pods.delete'),
});

/** Uses the Eviction API, as the drain of a node does. */
export const evictPod = ending({
  name: 'evict-pod',
  verb: 'evict',
  done: 'evicted',
  end: (pods, node) => pods.remove(node, 'pods.evict'),
});

/** Keeps the kubelet from restarting a container. This fault alone does not expire. */
export const keepDown = ending({
  name: 'keep-down',
  verb: 'keep-down',
  done: 'kept down',
  end: (pods, node, healing) => pods.keepDown(node, healing),
});

/** Replaces every pod in the workload of the selected nodes, by the workload's own strategy. */
export function rollingRestart({ nodes }: FaultOptions): Fault {
  const service = typeof nodes === 'object' && 'role' in nodes ? nodes.service : undefined;
  return {
    name: 'rolling-restart',
    wording: { cluster: 'service redeployed' },
    data: { kind: 'rolling-restart', nodes },
    needs: ['pods.rolling-restart', 'processes.restart'],
    rolls: true,
    nodes,
    timeoutMs: LONGEST_ROLLOUT_MS,
    describe: () => `restart all pods of ${service ?? 'the entry service'} in a rollout`,

    async inject(cluster, victims, healing) {
      await awaitRestarts(victims, healing);
      return [...(await podsOf(cluster).rollingRestart(victims[0]!))];
    },

    async prove(cluster, victims, before) {
      const after = [...(await podsOf(cluster).podsBeside(victims[0]!))];
      const old = after.find((uid) => (before as readonly string[]).includes(uid));
      return old === undefined
        ? { proved: true, evidence: { before, after } }
        : { proved: false, reason: `pod ${old} is still there` };
    },
  };
}

/** Cuts the selected pods of one zone from all others. Without `zone`, it is the zone of the selected node. */
export function partitionZone({ nodes, zone }: FaultOptions & { readonly zone?: string | undefined }): Fault {
  const { safe, ...cut } = partition({ nodes, shape: 'aside' });
  // Pods move, so a plan knows no zones. The gate counts the cut when it is injected.
  function membersOf(cluster: Pick<Cluster, 'nodes' | 'controls'>, [victim]: readonly ClusterNode[]) {
    if (cluster.controls === undefined) return [victim!];
    const wanted = zone ?? podsOf(cluster).zoneOf(victim!);
    const members = cluster.nodes.filter((node) => wanted !== undefined && podsOf(cluster).zoneOf(node) === wanted);
    if (members.length > 0 && members.length < cluster.nodes.length) return members;
    throw new RangeError(
      `${members.length === 0 ? 'none' : 'all'} of the selected pods run in zone ${wanted ?? `of ${victim!.name}`}`,
    );
  }
  return {
    ...cut,
    name: 'partition-zone',
    data: { kind: 'partition-zone', nodes, ...(zone === undefined ? {} : { zone }) },
    needs: ['pods.zones', ...cut.needs],
    describe: () =>
      `cut ${zone === undefined ? `the zone of ${describeSelection(nodes)}` : `zone ${zone}`} from the others`,
    links: (cluster, victims) => cut.links!(cluster, membersOf(cluster, victims)),
    cuts: (cluster, victims) => cut.cuts!(cluster, membersOf(cluster, victims)),
    inject: (cluster, victims, healing) => cut.inject(cluster, membersOf(cluster, victims), healing),
  };
}
