import { readdirSync, rmdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Misuse } from '@qflow/core';
import { reportFiles } from '../run/earlier-run.ts';
import { type KeptRun, type RunHistory, recordsFolder } from './read.ts';

/** @throws Misuse when it is no number of runs */
export function keepOf(text: string): number {
  const keep = /^\d{1,6}$/.test(text) ? Number(text) : 0;
  if (keep > 0) return keep;
  throw new Misuse('--keep', `--keep is "${text}"; allowed is a whole number from 1 on`);
}

/**
 * Deletes all runs but the newest `keep`: their records, and their results where no later run has taken the directory over.
 * What no run wrote stays. Returns how many runs are gone.
 */
export function prune({ runs }: RunHistory, keep: number): number {
  const old = runs.slice(0, -keep);
  const kept = new Set(runs.slice(-keep).map(({ directory }) => directory));
  for (const run of old) {
    rmSync(join(run.directory, recordsFolder, `${run.record.id}.json`), { force: true });
    if (!kept.has(run.directory)) deleteResults(run);
  }
  return old.length;
}

function deleteResults({ record, directory }: KeptRun): void {
  for (const name of reportFiles) rmSync(join(directory, name), { force: true });
  for (const { id } of record.experiments) {
    // An identifier from a file names a folder of two plain words, or nothing.
    if (!/^[a-z][a-z0-9-]*\/[a-z][a-z0-9-]*$/.test(id)) continue;
    rmSync(join(directory, id), { recursive: true, force: true });
    removeEmpty(join(directory, dirname(id)));
  }
  removeEmpty(join(directory, recordsFolder));
  removeEmpty(directory);
}

function removeEmpty(folder: string): void {
  try {
    if (readdirSync(folder).length === 0) rmdirSync(folder);
  } catch {
    // It is gone already, or another's.
  }
}
