import type { Clock, Storage, StorageFailed, Timer, Trace } from '@qflow/ports';
import { noDigest } from '../consensus/digest.ts';
import type { Hash } from '../merkle/domain.ts';
import { refusalOfWrite } from '../retried-writes.ts';
import type { BlockRules } from '../rules.ts';
import { type BlockName, nameOf } from './block.ts';
import { cidOf, digestIn } from './cid.ts';

/** The folder that holds a node's blocks, each in a file of its own that has its name. */
export const blocksFolder = 'blocks';

export interface DiskParts {
  readonly storage: Storage;
  readonly clock: Clock;
  readonly trace: Trace;
  readonly hash: Hash;
  readonly rules: BlockRules;
  /** Blocks wait so long for others, to become durable with them. */
  readonly writeMs: number;
}

/** Blocks on the disk of one node, which may have lost or changed any of them. */
export interface BlockDisk {
  names(): readonly BlockName[];
  /** Null when there is none, or one with other content. `unreadable`: the disk refuses to say. */
  read(block: BlockName): Uint8Array | null | 'unreadable';
  /** Calls `done` once the block is durable, or surely is not. */
  write(block: BlockName, content: Uint8Array, done: (isDone: boolean) => void): void;
  remove(block: BlockName): void;
  stop(): void;
}

export function openBlockDisk({ storage, clock, trace, hash, rules, writeMs }: DiskParts): BlockDisk {
  const folder = storage.openFolder(blocksFolder);
  let isFailing = false;
  let isStopped = false;
  let written: ((isDone: boolean) => void)[] = [];
  let timer: Timer | null = null;

  /** That the disk refuses is told once, and so is that it takes writes again. */
  function fails({ code }: StorageFailed): void {
    if (!isFailing) {
      isFailing = true;
      trace.emit('storage-failed', { code, log: blocksFolder });
    }
  }

  /** Whether the disk did it. */
  function tries(action: () => void): boolean {
    const refusal = refusalOfWrite(action);
    if (refusal !== null) {
      fails(refusal);
    }
    return refusal === null;
  }

  function sync(): void {
    const all = written;
    written = [];
    if (folder.syncMeanwhile === undefined) {
      const isDone = tries(() => folder.sync());
      end(all, isDone);
      return;
    }
    folder.syncMeanwhile((failure) => {
      if (isStopped) {
        return;
      }
      if (failure !== null) {
        fails(failure);
      }
      end(all, failure === null);
    });
  }

  function end(all: typeof written, isDone: boolean): void {
    if (isDone && isFailing) {
      isFailing = false;
      trace.emit('storage-recovered', { log: blocksFolder });
    }
    for (const done of all) {
      done(isDone);
    }
  }

  return {
    // Whatever else lies there is not ours.
    names: () => folder.names().filter((name) => cidOf(digestIn(name) ?? noDigest) === name),

    read(block) {
      let content: Uint8Array | null = null;
      if (
        !tries(() => {
          content = folder.read(block);
        })
      ) {
        return 'unreadable';
      }
      const isSound = content !== null && (!rules.checksContent || nameOf(hash(content)) === block);
      return isSound ? content : null;
    },

    write(block, content, done) {
      if (!tries(() => folder.write(block, content))) {
        done(false);
        return;
      }
      written.push(done);
      if (written.length === 1) {
        timer = clock.after(writeMs, sync);
      }
    },

    remove: (block) => void tries(() => folder.remove(block)),

    stop() {
      isStopped = true;
      timer?.cancel();
      if (written.length > 0) {
        // Nobody is told of them any more, but no file stays open.
        written = [];
        tries(() => folder.sync());
      }
    },
  };
}
