import { appendFileSync } from 'node:fs';
import type { ProcessIdentity } from '@qflow/core';
import { migrateUndo } from './migrate.ts';
import { isIdentity } from './run-records.ts';
import { openSyncedLines, readLines } from './synced-lines.ts';

interface Line {
  readonly entry?: unknown;
  readonly id?: number;
  readonly undo?: object;
  readonly notAfterMs?: number;
}

/** An undo that was registered and never verified. Its fields are not validated. */
export interface OpenEntry {
  readonly journal: string;
  readonly id: number;
  readonly undo: Readonly<Record<string, unknown>>;
}

/** A line of a journal as far as it is one. Checked by hand: the watchdog has to be small and quick, and loads no library. */
export function entryOf(line: unknown): Line {
  const { entry, id, undo, notAfterMs } = (line ?? {}) as { readonly [name in keyof Line]: unknown };
  if (!Number.isSafeInteger(id)) {
    return {};
  }
  return {
    entry,
    id: id as number,
    ...(typeof undo === 'object' && undo !== null ? { undo: migrateUndo(undo) } : {}),
    ...(typeof notAfterMs === 'number' ? { notAfterMs } : {}),
  };
}

/** In the order of registration. */
export function openEntries(journal: string): readonly OpenEntry[] {
  const open = new Map<number, OpenEntry>();
  for (const { entry, id, undo } of readLines(journal).values.map(entryOf)) {
    if (id !== undefined && entry === 'registered') open.set(id, { journal, id, undo: { ...undo } });
    if (id !== undefined && entry === 'undone') open.delete(id);
  }
  return [...open.values()];
}

export const unfinishedIds = (journal: string): readonly number[] => openEntries(journal).map(({ id }) => id);

/** The kind of an undo and its subject, without arguments. A foreign journal may hold control characters. */
export function labelOf({ undo }: Pick<OpenEntry, 'undo'>): string {
  const { undo: kind = 'unknown', harm, fault, on, node, process } = undo;
  const parts = [kind, harm, fault, on, node, isIdentity(process) && `process ${process.pid}`];
  return parts
    .filter((part) => typeof part === 'string')
    .join(' ')
    .replace(/\p{Cc}/gu, ' ');
}

/** The processes that were started for a command undo and its fault. */
export const processesOfEntry = (journal: string, id: number): readonly ProcessIdentity[] =>
  readLines(journal).values.flatMap((line) => {
    const { process } = (line ?? {}) as { readonly process?: unknown };
    return entryOf(line).id === id && isIdentity(process) ? [process] : [];
  });

/** Lines that may have named something to undo. The half line that a crash leaves was never relied on. */
export const unreadableIn = (path: string): readonly string[] => {
  const { values, unreadable } = readLines(path);
  const lost = unreadable.length + values.filter((value) => entryOf(value).id === undefined).length;
  return lost === 0 ? [] : [`${lost} lines of ${path} cannot be read`];
};

/** Appends a line at once, without waiting for the disk. */
export function noteIn(journal: string, line: object): void {
  try {
    appendFileSync(journal, `${readLines(journal).torn ? '\n' : ''}${JSON.stringify(line)}\n`, { mode: 0o600 });
  } catch {
    // A full disk must not keep an undo from running. Its entry stays open, and a recovery repeats it.
  }
}

/** Journals these entries as closed, durably. */
export async function closeEntries(
  entries: readonly OpenEntry[],
  how: { readonly givenUp?: true } = {},
): Promise<void> {
  for (const path of new Set(entries.map(({ journal }) => journal))) {
    const lines = await openSyncedLines(path);
    const own = entries.filter(({ journal }) => journal === path);
    await Promise.all(own.map(({ id }) => lines.append({ entry: 'undone', id, ...how })));
    await lines.close();
  }
}
