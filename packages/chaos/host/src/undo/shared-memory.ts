import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { entryOf } from './journal-lines.ts';
import { readLines } from './synced-lines.ts';
import { processUndoIn } from './undo-executors.ts';

// A killed PostgreSQL leaves a System V segment behind, and no setting avoids it.

interface Segment {
  readonly id: number;
  readonly key: number;
  readonly creator: number;
  readonly attached: number;
}

const lockFile = 'postmaster.pid';

/**
 * Removes the segments of the PostgreSQL servers of the deployment that has this journal. A segment counts as theirs only if it has
 * the key of one of their data directories, one of their processes created it, and no process is attached.
 * Returns a line for each segment that stays.
 */
export function removeSharedMemory(journal: string): readonly string[] {
  const data = foldersIn(dirname(journal))
    .filter((folder) => /\/node-\d+$/.test(folder))
    .flatMap(foldersIn);
  const servers = [...data, ...data.flatMap(foldersIn)].flatMap(serverIn);
  if (servers.length === 0) return [];
  // A restart rewrites the lock file before it replaces the segment of its predecessor.
  const started = readLines(journal).values.map((line) => processUndoIn(entryOf(line).undo)?.process.pid);
  const isOurs = ({ key, creator }: Segment): boolean =>
    servers.some(({ pid, keys }) => keys.includes(key) && (creator === pid || started.includes(creator)));
  const orphans = () => segmentsIn(segmentTable()).filter((segment) => segment.attached === 0 && isOurs(segment));

  for (const { id } of orphans()) spawnSync('ipcrm', ['-m', String(id)], { timeout: 5_000 });
  return orphans().map(({ id }) => `PostgreSQL's shared memory segment ${id} is left; run "ipcrm -m ${id}"`);
}

/** Line 1 has the pid, negated during initdb. Line 7 gets the key once the segment exists; the first key tried is the inode. */
function serverIn(directory: string): readonly { readonly pid: number; readonly keys: readonly number[] }[] {
  try {
    const lines = readFileSync(join(directory, lockFile), 'utf8').split('\n');
    const written = /\d+/.exec(lines[6] ?? '') ?? [];
    const keys = [statSync(directory, { bigint: true }).ino, ...written].map((key) =>
      Number(BigInt.asIntN(32, BigInt(key))),
    );
    return [{ pid: Math.abs(Number(lines[0])), keys }];
  } catch {
    return [];
  }
}

function foldersIn(directory: string): readonly string[] {
  try {
    const folders = readdirSync(directory, { withFileTypes: true }).filter((entry) => entry.isDirectory());
    return folders.map(({ name }) => join(directory, name));
  } catch {
    return [];
  }
}

const segmentTable = (): string =>
  existsSync('/proc/sysvipc/shm')
    ? readFileSync('/proc/sysvipc/shm', 'utf8')
    : (spawnSync('ipcs', ['-ma'], { encoding: 'utf8', timeout: 5_000 }).stdout ?? '');

/** Reads the table of Linux, or that of BSD's `ipcs -ma`. */
export function segmentsIn(table: string): readonly Segment[] {
  const rows = table
    .toLowerCase()
    .split('\n')
    .map((line) => line.trim().split(/\s+/));
  const header = rows.find((row) => row.includes('cpid')) ?? [];
  return rows.flatMap((row) => {
    const column = (...names: readonly string[]): number =>
      Number(row[header.findIndex((name) => names.includes(name))]);
    const segment = {
      id: column('shmid', 'id'),
      key: column('key') | 0,
      creator: column('cpid'),
      attached: column('nattch'),
    };
    return Object.values(segment).every(Number.isInteger) ? [segment] : [];
  });
}
