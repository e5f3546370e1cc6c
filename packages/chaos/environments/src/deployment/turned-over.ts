import { closeSync, fstatSync, openSync, readdirSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { unless } from '@qflow/host/child';

/**
 * Opens the file that follows on an open one, which had this name before it turned over (see `eventsFile` of a target's
 * specification). Null while it is still the last one.
 */
export function fileAfter(path: string, file: number): number | null {
  const { ino } = fstatSync(file);
  const later: number[] = [];
  for (const opened of newestFirst(path)) {
    if (fstatSync(opened).ino === ino) {
      closeSync(opened);
      break;
    }
    later.push(opened);
  }
  const next = later.pop() ?? null;
  for (const opened of later) {
    closeSync(opened);
  }
  return next;
}

/** Null when there is none. */
export const openIfThere = (path: string): number | null => unless(['ENOENT'], () => openSync(path, 'r')) ?? null;

/** The last file is open before the others are looked for: should it turn over meanwhile, it is found again among them. */
function* newestFirst(path: string): Generator<number> {
  const last = openIfThere(path);
  if (last === null) {
    return;
  }
  yield last;
  const name = `${basename(path)}.`;
  const numbers = readdirSync(dirname(path))
    .filter((found) => found.startsWith(name) && /^\d+$/.test(found.slice(name.length)))
    .map((found) => Number(found.slice(name.length)));
  for (const number of numbers.sort((one, other) => other - one)) {
    const opened = openIfThere(`${path}.${number}`);
    if (opened !== null) {
      yield opened;
    }
  }
}
