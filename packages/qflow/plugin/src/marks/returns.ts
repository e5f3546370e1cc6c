import type { History } from '@qflow/checkers';
import type { Mark } from '@qflow/core';
import { absencesOf, field, isSaid, whileGone } from './absences.ts';

/** What nodes go through when they come back. */
export const returns: readonly Mark[] = [
  {
    name: 'caught-up-after-restart',
    meaning: 'a node that had been gone caught up from a peer',
    isReached(history) {
      const absences = absencesOf(history);
      return history.events.some(
        (event, position) =>
          isSaid(event, 'catch-up') &&
          absences.some(({ node, to }) => node === event.node && to !== null && to < position),
      );
    },
  },
  {
    name: 'caught-up-while-another-was-down',
    meaning: 'a node caught up from a peer while another was gone',
    isReached: (history) => whileGone(history, 'catch-up'),
  },
  {
    name: 'died-while-catching-up',
    meaning: 'a node was killed again before it had finalized anything since its last start',
    isReached(history) {
      const absences = absencesOf(history);
      return absences.some(({ node, to }, place) => {
        const again = absences.slice(place + 1).find((later) => later.node === node);
        if (to === null || again === undefined) return false;
        return !history.events.slice(to, again.from).some((event) => isSaid(event, 'finalized') && event.node === node);
      });
    },
  },
  {
    name: 'back-within-its-view',
    meaning: 'a node that was killed came back while nobody had left the view in which it had died',
    isReached(history) {
      return absencesOf(history).some(({ node, to }) => {
        if (to === null) return false;
        const before = highestView(history, to, node);
        return before > 0 && before === highestView(history, to);
      });
    },
  },
  {
    name: 'observed-and-voted-again',
    meaning: 'a node that had lost its votes held them back until it was safe, and then voted again',
    isReached({ events }) {
      return events.some(
        (event, position) =>
          isSaid(event, 'observing') &&
          events.slice(position).some((later) => isSaid(later, 'voting') && later.node === event.node),
      );
    },
  },
  {
    name: 'view-change-while-a-snapshot-was-in-flight',
    meaning: 'a view was given up while another node was writing a snapshot, or taking one from its peers',
    isReached({ events }) {
      const busy = new Set<string>();
      for (const event of events) {
        if (event.type !== 'event') continue;
        if (snapshotBegins.has(event.event)) busy.add(event.node);
        else if (snapshotEnds.has(event.event)) busy.delete(event.node);
        else if (event.event === 'view-change' && [...busy].some((node) => node !== event.node)) return true;
      }
      return false;
    },
  },
];

/** Whoever was killed meanwhile begins anew, and says so. */
const snapshotEnds: ReadonlySet<string> = new Set([
  'snapshot-taken',
  'snapshot-failed',
  'sync-finished',
  'sync-abandoned',
  'started',
]);
const snapshotBegins: ReadonlySet<string> = new Set(['snapshot-begun', 'sync-started']);

/** The highest view that a node, or any, had entered before a position; 0 for none. */
function highestView({ events }: History, before: number, node?: string): number {
  let highest = 0;
  for (let position = 0; position < before; position++) {
    const event = events[position]!;
    if (!isSaid(event, 'view-entered') || (node !== undefined && event.node !== node)) continue;
    const view = field(event.value, 'view');
    if (typeof view === 'number' && view > highest) highest = view;
  }
  return highest;
}
