import type { History } from '@qflow/checkers';
import type { Mark } from '@qflow/core';
import { absencesOf, field, isGoneAt, isSaid, whileGone } from './absences.ts';

/** What happens to leaders and their views. */
export const leaders: readonly Mark[] = [
  {
    name: 'leader-died-half-sent',
    meaning: 'a leader died with its proposal sent to half of its peers',
    isReached: (history) => diedAt(history, 'proposal-half-sent') > 0,
  },
  {
    name: 'two-leaders-died-half-sent',
    meaning: 'two leaders died in one run, each with its proposal sent to half of its peers',
    isReached: (history) => diedAt(history, 'proposal-half-sent') > 1,
  },
  {
    name: 'view-change-while-down',
    meaning: 'a view was given up while a node was gone',
    isReached: (history) => whileGone(history, 'view-change'),
  },
  {
    name: 'view-change-while-all-run',
    meaning: 'a view was given up although every node ran: the network was slow or lost messages',
    isReached(history) {
      const absences = absencesOf(history);
      return history.events.some(
        (event, position) => isSaid(event, 'view-change') && !absences.some((absence) => isGoneAt(absence, position)),
      );
    },
  },
  {
    name: 'leader-skipped-and-back',
    meaning: 'a leader was passed over, and led again later in the same run',
    isReached({ events }) {
      const skipped = events.findIndex((event) => isSaid(event, 'leader-skipped'));
      return skipped >= 0 && events.slice(skipped).some((event) => isSaid(event, 'leader-returned'));
    },
  },
];

/** How many nodes stopped themselves at this event, and were killed there. */
function diedAt(history: History, name: string): number {
  const absences = absencesOf(history);
  return history.events.filter(
    (event, position) =>
      isSaid(event, 'armed-stop') &&
      field(event.value, 'event') === name &&
      absences.some(({ node, from }) => {
        if (node !== event.node || from < position) return false;
        return !history.events
          .slice(position + 1, from)
          .some((later) => isSaid(later, 'finalized') && later.node === node);
      }),
  ).length;
}
