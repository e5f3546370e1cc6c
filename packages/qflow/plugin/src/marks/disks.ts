import { type History, isFaultEvent } from '@qflow/checkers';
import type { Mark } from '@qflow/core';
import { absencesOf, isGoneAt, nodeOf } from './absences.ts';

/** What nodes find on their disks. */
export const disks: readonly Mark[] = [
  {
    name: 'started-over-a-torn-log',
    meaning: 'a node started over a log whose last record was torn',
    isReached: (history) => cameBackAfter(history, 'disks.tear'),
  },
  {
    name: 'synced-from-nothing',
    meaning: 'a node whose disk had been emptied was back again',
    isReached: (history) => cameBackAfter(history, 'disks.wipe'),
  },
];

/** While a node was gone, this was done to its disk, and it came back. */
function cameBackAfter(history: History, f: string): boolean {
  const absences = absencesOf(history);
  return history.events.some(
    (event, position) =>
      isFaultEvent(event) &&
      event.f === f &&
      absences.some((absence) => absence.node === nodeOf(event) && absence.to !== null && isGoneAt(absence, position)),
  );
}
