import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The content of a directory by relative path, parents first; null for a folder. In memory, so that a killed run leaves none. */
export type Snapshot = ReadonlyMap<string, Uint8Array | null>;

export function takeSnapshot(directory: string): Snapshot {
  const contentOf = (path: string) => (statSync(path).isDirectory() ? null : readFileSync(path));
  const paths = readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort();
  return new Map(paths.map((path) => [path, contentOf(join(directory, path))]));
}

export function restoreSnapshot(snapshot: Snapshot, directory: string): void {
  for (const [path, content] of snapshot) {
    if (content === null) mkdirSync(join(directory, path), { mode: 0o700 });
    else writeFileSync(join(directory, path), content, { mode: 0o600 });
  }
}
