import { dirname, join } from 'node:path';
import { type Folder, StorageFailed } from '@qflow/ports';
import { codeOf, type Files, readFrom, type SyncMeanwhile, syncDirectory, writeWhole } from './files.ts';

/** Files as they are, each under its own name: any program can read them. */
export function openFolder(files: Files, name: string, directory: string): Folder {
  /** Files that were written and are not durable yet, still open. */
  let written: number[] = [];
  let mustSyncNames = false;

  function failing<Value>(action: () => Value, ifMissing?: Value): Value {
    try {
      return action();
    } catch (error) {
      const code = codeOf(error);
      if (ifMissing !== undefined && (code === 'ENOENT' || code === 'EIO')) {
        return ifMissing;
      }
      throw new StorageFailed(name, code);
    }
  }

  function closeAll(): void {
    for (const file of written) {
      files.closeSync(file);
    }
    written = [];
  }

  const read = (file: string) =>
    failing<Uint8Array | null>(() => {
      const opened = files.openSync(join(directory, file), 'r');
      try {
        return readFrom(files, opened, 0, files.fstatSync(opened).size);
      } finally {
        files.closeSync(opened);
      }
    }, null);

  return {
    names: () => failing(() => files.readdirSync(directory), []),

    read,

    write(file, content) {
      const held = read(file);
      // Never cut short then, but written over in place: what the kernel shows of it may not have reached the disk.
      const isThere = held !== null && Buffer.compare(held, content) === 0;
      failing(() => {
        if (files.mkdirSync(directory, { recursive: true, mode: 0o700 }) !== undefined) {
          syncDirectory(files, dirname(directory));
        }
        const path = join(directory, file);
        const opened = files.openSync(path, isThere ? 'r+' : 'w', 0o600);
        try {
          writeWhole(files, opened, content, 0);
        } catch (error) {
          files.closeSync(opened);
          if (!isThere) {
            files.rmSync(path, { force: true });
          }
          throw error;
        }
        written.push(opened);
        mustSyncNames = true;
      });
    },

    sync() {
      failing(() => {
        try {
          for (const file of written) {
            files.fdatasyncSync(file);
          }
        } finally {
          closeAll();
        }
        if (mustSyncNames) {
          syncDirectory(files, directory);
          mustSyncNames = false;
        }
      });
    },

    syncMeanwhile(done) {
      const batch = written;
      const hasNewNames = mustSyncNames;
      written = [];
      mustSyncNames = false;
      syncBatch(files, batch, hasNewNames ? directory : null).then(
        () => done(null),
        (error) => {
          mustSyncNames ||= hasNewNames;
          done(new StorageFailed(name, codeOf(error)));
        },
      );
    },

    remove: (file) => failing(() => files.rmSync(join(directory, file), { force: true })),
  };
}

/** All at once: the file system writes its journal once for several. Closes them. @param directory whose names are to last, too */
async function syncBatch(files: Files, batch: readonly number[], directory: string | null): Promise<void> {
  const synced = await Promise.allSettled(batch.map((file) => called(files.fdatasync, file)));
  for (const file of batch) {
    files.closeSync(file);
  }
  const failed = synced.find((one) => one.status === 'rejected');
  if (failed !== undefined) {
    throw failed.reason;
  }
  if (directory !== null) {
    const handle = files.openSync(directory, 'r');
    try {
      await called(files.fsync, handle);
    } finally {
      files.closeSync(handle);
    }
  }
}

const called = (sync: SyncMeanwhile, file: number): Promise<void> =>
  new Promise((resolve, reject) => {
    sync(file, (error) => (error === null ? resolve() : reject(error)));
  });
