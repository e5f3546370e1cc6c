import { execFileSync } from 'node:child_process';
import { mkdirSync, readlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Crash } from '@qflow/core';

export const run = (program: string, ...words: readonly string[]): string =>
  execFileSync(program, words, { encoding: 'utf8' }).trim();

/** Real ext4 or XFS on a loop image. Needs root, and a mount namespace of its own. */
export class RealDisk {
  readonly root: string;
  readonly #image: string;

  constructor(filesystem: Crash['filesystem'], folder: string) {
    if (readlinkSync('/proc/self/ns/mnt') === readlinkSync(`/proc/${process.ppid}/ns/mnt`)) {
      throw new Error('Start this with "unshare --mount"');
    }
    this.root = join(folder, filesystem);
    this.#image = `${this.root}.img`;
    mkdirSync(this.root);
    run('truncate', '-s', '1G', this.#image);
    run(`mkfs.${filesystem}`, '-q', this.#image);
    run('mount', '-n', '-o', 'loop', this.#image, this.root);
  }

  /** Commits the journal, as the fsync of any other program does. */
  commit(): void {
    writeFileSync(join(this.root, 'bystander'), 'x', { flag: 'a', flush: true });
  }

  /** Nothing reaches the image any more, not even the journal. */
  shutDown(): void {
    // On any other path this would shut down the machine's own disk.
    if (!run('findmnt', '-no', 'SOURCE', '-M', this.root).startsWith('/dev/loop')) {
      throw new Error(`${this.root} is not the image`);
    }
    run('xfs_io', '-x', '-c', 'shutdown', this.root);
  }

  remount(): void {
    run('umount', '-n', this.root);
    run('mount', '-n', '-o', 'loop', this.#image, this.root);
  }
}
