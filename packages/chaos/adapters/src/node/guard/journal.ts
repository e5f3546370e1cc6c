import type { Stats } from 'node:fs';
import { dirname, join } from 'node:path';
import { MOST_UNDONE_BYTES } from '../../contract.ts';
import { quietly } from '../../quietly.ts';
import { files } from '../hooks/originals.ts';
import { settings, sharesFiles } from '../tool/settings.ts';

const undos = new Map<string, () => void>();
/** The paths that this process has made. */
const made = new Set<string>();
let isWorking = false;

/** Some functions of `fs` call others, and so come back to the guard. */
export const isJournalWorking = (): boolean => isWorking;

export const statsOf = (path: string): Stats | undefined => quietly(() => files.lstatSync(path));

/** Some file systems have no time of birth. */
export const isOld = ({ birthtimeMs, mtimeMs }: Stats): boolean =>
  (birthtimeMs || mtimeMs) < settings.tests.startedAtMs;

/** The first path at or below this one that is older than the run. */
export function oldIn(path: string): string | undefined {
  const stats = statsOf(path);
  if (stats !== undefined && isOld(stats)) return path;
  const names = stats?.isDirectory() ? files.readdirSync(path) : [];
  return names.map((name) => oldIn(join(path, name))).find(Boolean);
}

export function noteMade(path: string): void {
  if (sharesFiles) made.add(path);
}

export const isOwn = (path: string): boolean => made.has(path) || (path !== '/' && isOwn(dirname(path)));

/** Whether a case may change it. Without a sandbox, an undo would also erase the writes of whoever else uses that file. */
export const mayChange = (path: string, { size }: Stats): boolean =>
  sharesFiles ? isOwn(path) : size <= MOST_UNDONE_BYTES;

const remove = (path: string) => statsOf(path) && files.rmSync(path, { recursive: true, force: true });

export function noteCreated(path: string): void {
  if (!undos.has(path)) undos.set(path, () => remove(path));
}

function undoOf(path: string, stats: Stats): () => void {
  if (stats.isSymbolicLink()) {
    const target = files.readlinkSync(path);
    return () => {
      remove(path);
      files.symlinkSync(target, path);
    };
  }
  const content = stats.isFile() ? files.readFileSync(path) : undefined;
  return () => {
    const now = statsOf(path);
    // A file that is still there keeps its inode, since the application may hold it open.
    if (now?.ino !== stats.ino || now.mode !== stats.mode) if (content || !now?.isDirectory()) remove(path);
    if (content === undefined) files.mkdirSync(path, { recursive: true });
    else files.writeFileSync(path, content);
    files.chmodSync(path, stats.mode);
    files.utimesSync(path, stats.atimeMs / 1000, stats.mtimeMs / 1000);
  };
}

/** Saves a path with all below it before a change. Returns a path that cases may not change, if it meets one. */
export function save(path: string): string | undefined {
  const stats = statsOf(path);
  if (stats === undefined) return statsOf(dirname(path)) ? void noteCreated(path) : save(dirname(path));
  if (!mayChange(path, stats)) return path;
  if (!undos.has(path) && (stats.isFile() || stats.isDirectory() || stats.isSymbolicLink())) {
    const undo = undoOf(path, stats);
    undos.set(path, () => {
      files.mkdirSync(dirname(path), { recursive: true });
      undo();
    });
  }
  const names = stats.isDirectory() ? files.readdirSync(path) : [];
  return names.map((name) => save(join(path, name))).find(Boolean);
}

export function putFilesBack(): void {
  isWorking = true;
  try {
    for (const undo of [...undos.values()].reverse()) undo();
  } finally {
    undos.clear();
    isWorking = false;
  }
}
