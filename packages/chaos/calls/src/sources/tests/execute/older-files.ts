/**
 * Keeps the tests of workers without a sandbox from repeating their own writes, so that each older file ends as the plain run has left it.
 *
 * A test that appends a line to `runs.txt` would add one in each worker. Other programs may append there too, and no undo could tell
 * their lines apart, so the adapter drops that line. A test that replaces `export.csv` may read it afterwards, so that write takes
 * place. The earlier content stays in memory, and is put back once the workers have ended.
 */

import {
  chmodSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmSync,
  type Stats,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Message, Reply } from '@qflow/adapters';
import { messageOf } from '@qflow/core';
import { tried } from '@qflow/host/child';

const MOST_KEPT_BYTES = 256 * 2 ** 20;

interface Kept {
  readonly stats: Stats;
  /** The bytes of a file, or the target of a link. A folder has none. */
  readonly content: Buffer | string | undefined;
}

const statsOf = (path: string): Stats | undefined => tried(() => lstatSync(path));
const isWithin = (folder: string, path: string): boolean => path.startsWith(`${tried(() => realpathSync(folder))}/`);

function contentOf(path: string, stats: Stats): Kept['content'] {
  if (stats.isSymbolicLink()) return readlinkSync(path);
  return stats.isFile() ? readFileSync(path) : undefined;
}

export class OlderFiles {
  readonly #project: string;
  readonly #kept = new Map<string, Kept>();
  #keptBytes = 0;

  constructor(project: string) {
    this.#project = project;
  }

  /** @param sinceMs the calendar time at which the plain run had ended @throws Error where the change could not be undone */
  change({ path, how }: Message<'change'>, sinceMs: number): Reply<'change'> {
    const stats = statsOf(path);
    // Some file systems have no time of birth.
    const isOlder = stats !== undefined && (stats.birthtimeMs || stats.mtimeMs) < sinceMs;
    if (!isOlder || this.#kept.has(path)) return { isDropped: false };
    if (how === 'append') return { isDropped: stats.isFile() };
    // A runner such as pytest removes the temporary folders of its earlier runs.
    const isTemporary = isWithin(tmpdir(), path) && ![this.#project, homedir()].some((one) => isWithin(one, path));
    if (how === 'replace' || !isTemporary) this.#keep(path);
    return { isDropped: false };
  }

  /** Returns a warning for each path that could not be put back. */
  putBack(): readonly string[] {
    const warnings: string[] = [];
    for (const [path, kept] of [...this.#kept].toReversed()) {
      try {
        putBack(path, kept);
      } catch (thrown) {
        warnings.push(`Warning: a worker has changed ${path}, which could not be put back (${messageOf(thrown)})`);
      }
    }
    this.#kept.clear();
    return warnings;
  }

  /** With all below it. */
  #keep(path: string): void {
    const stats = statsOf(path);
    if (this.#kept.has(path) || !(stats?.isFile() || stats?.isDirectory() || stats?.isSymbolicLink())) return;
    this.#keptBytes += stats.size;
    if (this.#keptBytes > MOST_KEPT_BYTES)
      throw new Error(
        `the tests change ${path}, and each worker would repeat that: there is no sandbox, and the run can put back only ${MOST_KEPT_BYTES / 2 ** 20} MB. Let the tests use a temporary folder (docs/testing/sandbox.md#without-a-sandbox)`,
      );
    this.#kept.set(path, { stats, content: contentOf(path, stats) });
    if (stats.isDirectory()) for (const name of readdirSync(path)) this.#keep(join(path, name));
  }
}

function putBack(path: string, { stats, content }: Kept): void {
  if (content === undefined) return void mkdirSync(path, { recursive: true, mode: stats.mode });
  const now = statsOf(path);
  if (now?.mode === stats.mode && Buffer.from(content).equals(Buffer.from(contentOf(path, now)!))) return;
  // A file that is still there keeps its inode, since another program may hold it open.
  if (now !== undefined && !(now.isFile() && stats.isFile())) rmSync(path);
  mkdirSync(dirname(path), { recursive: true });
  if (typeof content === 'string') return void symlinkSync(content, path);
  writeFileSync(path, content, { mode: stats.mode });
  chmodSync(path, stats.mode);
  utimesSync(path, stats.atime, stats.mtime);
}
