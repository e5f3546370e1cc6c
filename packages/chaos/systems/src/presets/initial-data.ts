import { hash } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { homedir, release } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { restoreSnapshot, type Snapshot, takeSnapshot } from './snapshot.ts';

/** A program that makes the files of an empty store, such as `initdb`. */
export interface Initializer {
  /** Its path, or its name with that of its image. */
  readonly program: string;
  /** All that the tool tells it. Absent for an image, whose name may stand for other content tomorrow. */
  readonly recipe?: readonly unknown[] | undefined;
}

/** An update of the libraries, the locales or the time zones changes one of these. */
const SYSTEM_FILES = ['/etc/ld.so.cache', '/usr/lib/locale', '/usr/lib/locale/locale-archive', '/usr/share/zoneinfo'];

const snapshots = new Map<string, Snapshot>();

/**
 * Runs `fill` once, and copies its result from then on: it takes seconds, and every experiment needs a new database.
 * With a recipe, later runs find the result in the user's cache. It holds nothing of the user's, since no server has run on it yet.
 */
export async function fillOnce(initializer: Initializer, directory: string, fill: () => Promise<void>): Promise<void> {
  const cache = initializer.recipe && cacheOf(initializer);
  let snapshot = snapshots.get(initializer.program) ?? cache?.read();
  if (snapshot === undefined) {
    await fill();
    snapshot = takeSnapshot(directory);
    cache?.write(snapshot);
  } else restoreSnapshot(snapshot, directory);
  snapshots.set(initializer.program, snapshot);
}

/** One file for each program. A file that is outdated, damaged or out of reach only costs time. */
function cacheOf({ program, recipe }: Initializer) {
  const asked = process.env.XDG_CACHE_HOME ?? '';
  const folder = join(isAbsolute(asked) ? asked : join(homedir(), '.cache'), 'qflow-chaos');
  const file = join(folder, `empty-store-${hash('sha256', program).slice(0, 16)}.zst`);
  function key(): string {
    const inputs = [program, join(dirname(program), '../lib'), ...SYSTEM_FILES];
    const changedAtMs = inputs.map((path) => statSync(path, { throwIfNoEntry: false })?.ctimeMs);
    return JSON.stringify([recipe, release(), changedAtMs]);
  }

  return {
    read(): Snapshot | undefined {
      try {
        // Under sudo, the cache may be that of another user.
        if (statSync(file).uid !== process.getuid?.()) return undefined;
        const stored = deserialize(zstdDecompressSync(readFileSync(file)));
        return stored.key === key() ? stored.snapshot : undefined;
      } catch {
        return undefined;
      }
    },
    write(snapshot: Snapshot): void {
      const params = { [constants.ZSTD_c_checksumFlag]: 1, [constants.ZSTD_c_compressionLevel]: 1 };
      try {
        mkdirSync(folder, { recursive: true, mode: 0o700 });
        rmSync(file, { force: true });
        writeFileSync(file, zstdCompressSync(serialize({ key: key(), snapshot }), { params }), {
          flag: 'wx',
          mode: 0o600,
        });
      } catch {
        // The next run fills its directory by itself.
      }
    },
  };
}
