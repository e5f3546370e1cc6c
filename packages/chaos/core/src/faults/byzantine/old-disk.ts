import { DISK_RESTORE } from '../../cluster/clones.ts';
import { describeSelection } from '../../cluster/selection.ts';
import type { Fault } from '../fault.ts';
import { control, type FaultOptions, faultDataSchema } from '../fault-options.ts';
import { provedState } from '../proved-state.ts';

export const oldDiskSchema = faultDataSchema('old-disk', {});

/** Kills nodes, and restarts them from a copy of their data as it was before the first fault. So they forget their later votes. */
export function oldDisk({ nodes }: FaultOptions): Fault {
  const names = typeof nodes === 'object' && 'names' in nodes ? nodes.names : undefined;
  return {
    name: 'old-disk',
    wording: { nodes: 'restarted from an old disk' },
    data: { kind: 'old-disk', nodes },
    needs: ['processes.kill', 'processes.restart', DISK_RESTORE],
    byzantine: 'for-good',
    needsNoProcess: true,
    nodes,
    describe: () => `kill ${describeSelection(nodes)} and restore an old copy of the disk`,

    async beforeTimeline(cluster) {
      const candidates = cluster.nodes.filter(({ name }) => names?.includes(name) ?? true);
      for (const node of candidates) await control(cluster, 'backups').take(node);
    },

    async inject(cluster, victims, healing) {
      const [processes, backups] = [control(cluster, 'processes'), control(cluster, 'backups')];
      await Promise.all(victims.map(({ name }) => healing.register({ undo: 'processes.start', node: name })));
      const states = await Promise.all(victims.map((node) => processes.state(node)));
      await Promise.all(victims.flatMap((node, place) => (states[place] === 'gone' ? [] : processes.kill(node))));
      const lostFiles = await Promise.all(victims.map((node) => backups.newerFiles(node)));
      await Promise.all(victims.map((node) => backups.restore(node)));
      return lostFiles;
    },

    async prove(cluster, victims, lostFiles) {
      for (const [place, node] of victims.entries()) {
        if ((lostFiles as readonly number[])[place] === 0) {
          return {
            proved: false,
            reason: `${node.name} had written nothing since the copy; give the fault a later time`,
          };
        }
        const left = await control(cluster, 'backups').newerFiles(node);
        if (left > 0)
          return { proved: false, reason: `${node.name} still has ${left} files that are newer than the copy` };
      }
      return provedState(cluster, victims, 'gone', { lostFiles });
    },
  };
}
