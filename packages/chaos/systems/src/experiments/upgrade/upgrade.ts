import type { Json } from '@qflow/checkers';
import type { Cluster, ClusterNode, Fault } from '@qflow/core';

/** Which nodes run the next build, by name; the others run the one that they were started with. */
export type Builds = Set<string>;

/** Stops a node as its operators would, and starts it with the other build over the data that it has. */
export function changeBuild(node: string, to: 'next' | 'former', builds: Builds): Fault {
  const change = (isNext: boolean): unknown => (isNext ? builds.add(node) : builds.delete(node));
  const nodes = { names: [node] };
  return {
    name: to === 'next' ? 'upgrade' : 'downgrade',
    wording: { nodes: `given the ${to === 'next' ? 'next' : 'former'} build` },
    data: { kind: 'upgrade', nodes, to },
    needs: ['processes.terminate', 'processes.restart'],
    nodes,
    restartsItself: true,
    describe: () => `restart ${node} with the ${to} build`,

    async inject(cluster, [victim], healing) {
      const { processes } = cluster;
      if (processes === undefined || victim === undefined) throw new Error('this cluster has no processes');
      await healing.register({ undo: 'processes.start', node });
      const before = processes.identityOf(victim);
      await processes.terminate(victim);
      change(to === 'next');
      try {
        await processes.start(victim);
        return { before: { ...before } };
      } catch (thrown) {
        // The build that ran before runs again; that this one does not is what was to be found out.
        change(to !== 'next');
        return { before: { ...before }, failed: thrown instanceof Error ? thrown.message : String(thrown) };
      }
    },

    prove: async (cluster, [victim], captured) => proof(cluster, victim!, captured as unknown as Captured),
  };
}

interface Captured {
  readonly before: { readonly pid: number; readonly startTime: string };
  readonly failed?: string;
}

/** Another process by the kernel's own account, or one that did not come to be. */
async function proof({ processes }: Cluster, victim: ClusterNode, { before, failed }: Captured) {
  if (failed !== undefined) return { proved: true as const, evidence: { failed } as Json };
  const { pid, startTime } = processes!.identityOf(victim);
  if (pid === before.pid && startTime === before.startTime) {
    return { proved: false as const, reason: `${victim.name} is still process ${pid}` };
  }
  return { proved: true as const, evidence: { before: before.pid, after: pid } };
}
