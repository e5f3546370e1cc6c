import { type Files, realFiles, type SyncMeanwhile } from '@qflow/engine-host';
import type { Injectors } from './follow-harm.ts';

export interface HarmedFiles {
  readonly files: Files;
  readonly injectors: Injectors;
}

/** So many syncs are written down once they are quick again, to show that. */
const quickSyncsShown = 100;

/**
 * Files on a disk that is slow or full when it is told to. Before each call the node reads what it is told, so that whoever
 * heals it needs no word from one that stands still in a sync.
 *
 * A slow sync waits before it reaches the disk, and this whole process with it, as with a slow fsync: whoever dies in it has
 * nothing of it on the disk. Each is written to `syncsFile`, once it is over: `{"start", "end"}` in nanoseconds of the machine's
 * monotonic clock. Space runs out in the middle of a write, as the kernel has it: a call takes half of what it was given, and
 * the next one, for the rest, is refused.
 */
export function harmedFiles(read: () => void, syncsFile: string, files: Files = realFiles): HarmedFiles {
  const never = new Int32Array(new SharedArrayBuffer(4));
  let waitMs = 0;
  let isFull = false;
  let toShow = 0;
  let shown: number | null = null;

  /** Of a sync during which the process goes on. */
  const slowedMeanwhile =
    (sync: SyncMeanwhile): SyncMeanwhile =>
    (file, done) => {
      read();
      if (waitMs === 0 && toShow === 0) {
        sync(file, done);
        return;
      }
      const start = process.hrtime.bigint();
      toShow = waitMs > 0 ? quickSyncsShown : toShow - 1;
      setTimeout(() => {
        sync(file, (error) => {
          show(start);
          done(error);
        });
      }, waitMs);
    };

  const slowed =
    (sync: (file: number) => void) =>
    (file: number): void => {
      read();
      if (waitMs === 0 && toShow === 0) {
        sync(file);
        return;
      }
      const start = process.hrtime.bigint();
      if (waitMs > 0) {
        Atomics.wait(never, 0, 0, waitMs);
        toShow = quickSyncsShown;
      } else {
        toShow -= 1;
      }
      sync(file);
      show(start);
    };

  function show(start: bigint): void {
    try {
      shown ??= files.openSync(syncsFile, 'a', 0o600);
      files.writeSync(shown, Buffer.from(`{"start":${start},"end":${process.hrtime.bigint()}}\n`));
      if (toShow === 0) {
        files.closeSync(shown);
        shown = null;
      }
    } catch {
      // The disk may be full: the sync was done all the same, and what is not shown proves nothing.
    }
  }

  function writeSync(file: number, bytes: Uint8Array, offset: number, length: number, position: number): number {
    read();
    if (!isFull) {
      return files.writeSync(file, bytes, offset, length, position);
    }
    if (offset > 0) {
      const error = new Error('ENOSPC: no space left on device, write');
      throw Object.assign(error, { code: 'ENOSPC', syscall: 'write' });
    }
    return files.writeSync(file, bytes, offset, Math.ceil(length / 2), position);
  }

  return {
    files: {
      ...files,
      fdatasync: slowedMeanwhile(files.fdatasync),
      fdatasyncSync: slowed(files.fdatasyncSync),
      fsync: slowedMeanwhile(files.fsync),
      fsyncSync: slowed(files.fsyncSync),
      writeSync: writeSync as Files['writeSync'],
    },
    injectors: {
      'disks.slow': {
        set(level: { readonly syncMs: number } | null) {
          waitMs = level?.syncMs ?? 0;
        },
      },
      'disks.fill': {
        set(level: object | null) {
          isFull = level !== null;
        },
      },
    },
  };
}
