import { type Checker, fail, inconclusive, isFaultEvent, isNodeEvent, type NodeEvent, pass } from '@qflow/checkers';
import { field } from '../field.ts';

/** A node that lets so many pass in a row, which others wrote, has stopped writing them. */
const missedAtMost = 2;
/** Longer than a slow machine with a slow disk takes for one. */
const timeoutNs = 2e9;
/** So often in a row a disk may refuse to drop the logs of an epoch that is over, which a node tries with each snapshot. */
const refusedAtMost = 3;

const spoiling: ReadonlySet<string> = new Set(['disks.wipe', 'disks.flip', 'seats.replace']);

interface Disk {
  /** What the node said it has on disk in its latest epoch: the state with which that began, and snapshots. */
  written: NodeEvent[];
  /** When it came through heights of such snapshots, since it last wrote one, tried to, started, or was harmed. */
  passed: number[];
}

/**
 * Reads node events `started`, `finalized`, `epoch-begun`, `snapshot-begun`, `snapshot-taken` and `snapshot-failed` with `{height}`,
 * and the fault events.
 */
export function disksKeepPace(): Checker {
  return {
    name: 'disks-keep-pace',
    meaning: 'What a node wrote down outlives its death, and it goes on writing snapshots as its peers do.',
    category: 'safety',
    reads: ['snapshot-taken', 'started'],

    check({ events }) {
      const heightOf = (event: NodeEvent): number => Number(field(event, 'height'));
      const said = events.filter(isNodeEvent);
      const due = new Set(said.filter(({ event }) => event === 'snapshot-taken').map(heightOf));
      const disks = new Map<unknown, Disk>();
      for (const event of events) {
        if (isFaultEvent(event)) {
          const { node } = (event.value ?? {}) as { readonly node?: unknown };
          // It may have stood still until now.
          disks.set(node, { written: spoiling.has(event.f) ? [] : (disks.get(node)?.written ?? []), passed: [] });
        }
        if (!isNodeEvent(event)) continue;
        const disk = disks.get(event.node) ?? { written: [], passed: [] };
        disks.set(event.node, disk);
        switch (event.event) {
          case 'started': {
            const written = disk.written.findLast((_, place) => isForGood(disk.written, place, event));
            if (written !== undefined && heightOf(event) < heightOf(written)) {
              const why = `${event.node} started at height ${heightOf(event)}, and had written down ${heightOf(written)}`;
              return fail(why, [{ ...written }, { ...event }]);
            }
            disk.passed = [];
            break;
          }
          case 'epoch-begun':
            disk.written = field(event, 'hasState') === true ? [event] : [];
            break;
          case 'snapshot-taken':
            disk.written.push(event);
            disk.passed = [];
            break;
          case 'snapshot-begun':
          case 'snapshot-failed':
          case 'sync-started':
            disk.passed = [];
            break;
          case 'finalized':
            if (due.has(heightOf(event))) disk.passed.push(event.time);
            // Of several that fall due at once only the last is worth writing.
            if (disk.passed.length > missedAtMost && event.time - disk.passed[missedAtMost]! > timeoutNs) {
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

const epochOf = (event: NodeEvent): number => Number(field(event, 'epoch') ?? 0);

/**
 * Whether a node that starts has to begin there or later. It takes the state of a later epoch from its peers. It reads the logs of an
 * earlier one until it has dropped them.
 */
function isForGood(written: readonly NodeEvent[], place: number, started: NodeEvent): boolean {
  const ahead = epochOf(written[place]!) - epochOf(started);
  return ahead === 0 || (ahead > 0 && place > refusedAtMost);
}
