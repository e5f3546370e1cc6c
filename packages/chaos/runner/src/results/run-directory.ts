import { accessSync, constants, lstatSync, readdirSync, rmSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { Misuse } from '@qflow/core';
import type { ReportFile } from '@qflow/report';
import { activeWriter, finalFiles, printUnfinished, unfinishedFile, writtenBefore } from './earlier-run.ts';
import { ignoreFile, ignoresItself, makeDirectory, makeIgnoredDirectory } from './ignored-directory.ts';
import { replaceFile } from './replace-file.ts';

/** Records of earlier runs outlive their results, such as in a cache of CI. */
const ofNoRun = (name: string): boolean => name !== 'history' && name !== ignoreFile;

/** Something that was found out cannot be written down, as on a full disk: no fault of this program's. */
export class Unwritten extends Error {
  override readonly name = 'Unwritten';

  constructor(path: string, cause: unknown) {
    super(`${path} cannot be written: ${cause instanceof Error ? cause.message : cause}`, { cause });
  }
}

/** Where a run writes what it found out. Nothing is made before `create`. */
export interface RunDirectory {
  readonly path: string;
  /** A killed run had it, whose journals may still be needed. */
  readonly isUnfinished: boolean;
  create(): void;
  /** Makes and names the folder of an experiment. */
  experiment(id: string): string;
  /** Writes a file so that readers see the whole of it or none. @throws Unwritten */
  write(file: ReportFile): void;
}

/**
 * Checks that a run may write into `asked`, and touches nothing.
 * A directory of an earlier run is used again, in place of what that run wrote; one that holds anything else is refused.
 * @param isAmongRuns whether its parent is the folder of all runs, and not a folder that the user has named
 * @throws Misuse
 */
export function runDirectory(asked: string, workingDirectory: string, isAmongRuns = false): RunDirectory {
  const path = resolve(workingDirectory, asked);
  const refuse = (why: string): Misuse => new Misuse('--out', `--out ${asked}: ${why}`);

  const holder = nearestExisting(path);
  if (!statSync(holder).isDirectory()) throw refuse(`${holder} is a file, not a directory`);
  try {
    accessSync(holder, constants.W_OK | constants.X_OK);
  } catch {
    throw refuse(`no permission to write in ${holder}`);
  }

  const entries = holder === path ? readdirSync(path) : [];
  const earlier = writtenBefore(path, entries);
  if (entries.some(ofNoRun) && earlier.length === 0) {
    throw refuse('holds files that are not a finished run; name a new or an empty directory');
  }
  const writer = activeWriter(path);
  if (writer !== undefined)
    throw refuse(`another run (pid ${writer}) writes there; wait for it, or name another directory`);
  const { write } = fileWriter(path);
  const experiments: string[] = [];

  return {
    path,
    isUnfinished: entries.includes(unfinishedFile),

    create() {
      try {
        if (isAmongRuns) makeIgnoredDirectory(dirname(path));
        makeIgnoredDirectory(path);
      } catch (thrown) {
        throw refuse(thrown instanceof Error ? thrown.message : String(thrown));
      }
      for (const name of earlier) rmSync(join(path, name), { recursive: true, force: true });
      // Should this run end before its first experiment, the next one must still know the directory.
      if (readdirSync(path).some(ofNoRun)) write({ name: unfinishedFile, content: printUnfinished([]) });
    },

    experiment(id) {
      experiments.push(id);
      write({ name: unfinishedFile, content: printUnfinished(experiments) });
      const folder = join(path, id);
      // Git shows a directory that the user has made, and must not show the data of stores there.
      if (ignoresItself(path)) makeDirectory(folder);
      else makeIgnoredDirectory(folder);
      return folder;
    },

    write(file) {
      write(file);
      if (finalFiles.includes(file.name)) rmSync(join(path, unfinishedFile), { force: true });
    },
  };
}

/** Writes files below a directory that is there, each whole or not at all. */
export function fileWriter(path: string): Pick<RunDirectory, 'path' | 'write'> {
  return {
    path,
    write({ name, content }) {
      const file = join(path, name);
      try {
        makeDirectory(dirname(file));
        // `replaceFile` would follow a link, and overwrite a file that the run has not made.
        if (lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink()) rmSync(file);
        replaceFile(file, content);
      } catch (thrown) {
        throw new Unwritten(file, thrown);
      }
    },
  };
}

/** Short where it lies within the working directory. */
export function shownPath(path: string, workingDirectory: string): string {
  const within = relative(workingDirectory, path);
  return within.startsWith('..') ? path : within;
}

/** The path itself, or the closest folder (or file) above it that is there. */
function nearestExisting(path: string): string {
  try {
    statSync(path);
    return path;
  } catch (thrown) {
    const { code } = thrown as NodeJS.ErrnoException;
    // Below a file nothing can exist; what may not be looked at is refused when it is written to.
    if (path === dirname(path) || !['ENOENT', 'ENOTDIR', 'EACCES'].includes(code ?? '')) throw thrown;
    return nearestExisting(dirname(path));
  }
}
