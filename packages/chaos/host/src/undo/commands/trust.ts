import { lstatSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { commandsFolder, readRunRecords } from '../run-records.ts';

/**
 * Why no program may be started from this journal, or null. Results get copied, downloaded and shared, so a journal counts
 * only while a record in the user's own state directory names it, and no other user can write either file.
 */
export function whyUntrusted(journal: string, state: string | undefined): string | null {
  const records = state === undefined ? [] : readRunRecords(state);
  const found = records.find(({ record }) => record?.journals.includes(journal));
  if (found === undefined) return `no recorded run of this user wrote ${journal}`;
  const shared = [found.path, journal].find((path) => !isPrivate(path));
  return shared === undefined ? null : `${shared} is not a file that only this user can write`;
}

/** Runs write command undos nowhere else, so one in the results is not theirs. */
export const isCommandJournal = (journal: string, state: string | undefined): boolean =>
  state !== undefined && dirname(dirname(journal)) === join(state, commandsFolder);

function isPrivate(path: string): boolean {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  return stats?.isFile() === true && stats.uid === process.getuid?.() && (stats.mode & 0o022) === 0;
}
