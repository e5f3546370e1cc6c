import { closeSync, openSync, readdirSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';

const MOST_ENTRIES = 5_000;
const SQLITE_HEADER = 'SQLite format 3\0';

/** The application may remove a file at any moment. */
function unlessGone<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** The files under these folders, the nearest first and up to a bound. No link is followed. */
export function filesIn(roots: readonly string[]): readonly string[] {
  const folders = [...new Set(roots)];
  const files = [] as string[];
  for (const folder of folders) {
    if (folders.length + files.length > MOST_ENTRIES) break;
    const entries = unlessGone(() => readdirSync(folder, { withFileTypes: true })) ?? [];
    // A virtual environment of Python has only packages, as `node_modules` has.
    if (!roots.includes(folder) && entries.some(({ name }) => name === 'pyvenv.cfg')) continue;
    for (const entry of entries) {
      if (entry.isFile()) files.push(join(folder, entry.name));
      else if (entry.isDirectory() && entry.name !== 'node_modules') folders.push(join(folder, entry.name));
    }
  }
  return files;
}

/** Gives a function that lists the files which have been written since. */
export function watchFiles(roots: readonly string[]): () => readonly string[] {
  const stampOf = (file: string) => {
    const { mtimeMs, size } = unlessGone(() => statSync(file)) ?? {};
    return `${mtimeMs} ${size}`;
  };
  const stamps = new Map(filesIn(roots).map((file) => [file, stampOf(file)]));
  return () => filesIn(roots).filter((file) => stamps.get(file) !== stampOf(file));
}

/** The SQLite database that a file is, or whose log it is. */
export function sqliteOf(file: string): string | undefined {
  const database = file.replace(/-(wal|journal)$/, '');
  const descriptor = unlessGone(() => openSync(database, 'r'));
  if (descriptor === undefined) return undefined;
  const header = Buffer.alloc(SQLITE_HEADER.length);
  unlessGone(() => readSync(descriptor, header));
  closeSync(descriptor);
  return header.toString('latin1') === SQLITE_HEADER ? database : undefined;
}
