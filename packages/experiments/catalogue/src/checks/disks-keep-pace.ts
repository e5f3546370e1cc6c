import { type Checker, fail, inconclusive, isDeed, isNodeEvent, type NodeEvent, pass } from '@qflow/checkers';
import { field } from './stopped-executors.ts';

/** A node that lets so many pass in a row, which others wrote, has stopped writing them. */
const missedAtMost = 2;
/** Longer than a slow disk takes for one. */
const patienceNs = 1e9;

const spoiling: ReadonlySet<string> = new Set(['disks.wipe', 'disks.flip', 'seats.replace']);

interface Disk {
  /** The latest snapshot that the node said it had written. */
  written: NodeEvent | null;
  /** When it came through heights of such snapshots, since it last wrote one, tried to, or started. */
  passed: number[];
}

/**
 * What a node wrote down outlives its death, and it goes on writing snapshots as its peers do.
 *
 * Reads node events `started`, `finalized`, `snapshot-taken` and `snapshot-failed` with `{height}`, and the deeds that spoil a disk.
 */
export function disksKeepPace(): Checker {
  return {
    name: 'disks-keep-pace',
    reads: ['snapshot-taken', 'started'],

    check({ events }) {
      const heightOf = (event: NodeEvent): number => Number(field(event, 'height'));
      const said = events.filter(isNodeEvent);
      const due = new Set(said.filter(({ event }) => event === 'snapshot-taken').map(heightOf));
      const disks = new Map<unknown, Disk>();
      for (const event of events) {
        if (isDeed(event) && spoiling.has(event.f)) disks.delete((event.value as { readonly node?: unknown }).node);
        if (!isNodeEvent(event)) continue;
        const disk = disks.get(event.node) ?? { written: null, passed: [] };
        disks.set(event.node, disk);
        const { written } = disk;
        switch (event.event) {
          case 'started':
            // Each epoch has a state of its own, which a node may take from its peers.
            if (
              written !== null &&
              field(written, 'epoch') === field(event, 'epoch') &&
              heightOf(event) < heightOf(written)
            ) {
              const why = `${event.node} started at height ${heightOf(event)}, and had written down ${heightOf(written)}`;
              return fail(why, [{ ...written }, { ...event }]);
            }
            disk.passed = [];
            break;
          case 'snapshot-taken':
            disk.written = event;
            disk.passed = [];
            break;
          case 'snapshot-failed':
          case 'sync-started':
            disk.passed = [];
            break;
          case 'finalized':
            if (due.has(heightOf(event))) disk.passed.push(event.time);
            // Of several that fall due at once only the last is worth writing.
            if (disk.passed.length > missedAtMost && event.time - disk.passed[missedAtMost]! > patienceNs) {
              return fail(`${event.node} wrote none of ${disk.passed.length} snapshots in a row that others did`, [
                { ...event },
              ]);
            }
        }
      }
      return due.size > 0 ? pass([{ snapshots: due.size }]) : inconclusive('no node wrote a snapshot');
    },
  };
}
