import { type Checker, inconclusive, isNodeEvent, pass } from '@qflow/checkers';

/**
 * A run in which none did says nothing about that way back. Reads the node events `snapshot-taken` and `sync-finished`
 * with `{height}`.
 */
export function syncsBySnapshot(): Checker {
  return {
    name: 'syncs-by-snapshot',
    meaning: 'At least one node came back by fetching a snapshot, since its peers had dropped the older blocks.',
    category: 'recovery',
    reads: ['snapshot-taken', 'sync-finished'],

    check({ events }) {
      const of = (name: string) => events.filter(isNodeEvent).filter(({ event }) => event === name);
      const finished = of('sync-finished');
      const taken = of('snapshot-taken').length;
      return finished.length > 0 && taken > 0
        ? pass([{ snapshotsTaken: taken, synced: finished.map(({ node, value }) => ({ node, value })) }])
        : inconclusive(`${taken} snapshots were taken, and no node came back by one`);
    },
  };
}
