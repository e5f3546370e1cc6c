import * as fs from 'node:fs';
import { join } from 'node:path';
import type { Draw } from '../../packages/chaos/environments/src/disks/draws.ts';
import { PAGE } from '../../packages/chaos/environments/src/disks/model/content.ts';
import { Disk } from '../../packages/chaos/environments/src/disks/model/disk.ts';
import type { Inode } from '../../packages/chaos/environments/src/disks/model/inode.ts';
import { run } from './real-disk.ts';

export const NAMES = ['a', 'b', 'c'];
const owner = { uid: 0, gid: 0 };

/** The model, with a real system call for each of its changes and each of its write-backs. */
export class RecordedDisk extends Disk {
  readonly calls: { readonly step: number; replay(): unknown }[] = [];
  readonly descriptors = new Map<Inode, number>();
  readonly #directory: string;
  #syncing: Inode | undefined;

  constructor(directory: string) {
    super({ mode: fs.constants.S_IFDIR, ...owner });
    this.#directory = directory;
    fs.mkdirSync(directory);
    this.descriptors.set(this.root, fs.openSync(directory, 'r'));
  }

  /** @param fill the byte that this call writes */
  makeRandomCall(draw: Draw, fill: number): void {
    const [name, other, dice] = [NAMES[draw(0, 2)]!, NAMES[draw(0, 2)]!, draw(0, 19)];
    const [path, otherPath] = [join(this.#directory, name), join(this.#directory, other)];
    const { root } = this;
    const [file, otherFile] = [root.cached.entries.get(name), root.cached.entries.get(other)];
    if (file === undefined) {
      const created = this.create({ mode: fs.constants.S_IFREG, ...owner });
      this.name([[root, name, created]]);
      this.#record(() => this.descriptors.set(created, fs.openSync(path, 'wx')));
    } else if (dice < 17) this.#change(file, dice, draw, fill);
    else if (dice === 17) {
      this.name([[root, name]]);
      this.#record(() => fs.unlinkSync(path));
    } else if (dice === 18 && otherFile === undefined) {
      this.name([[root, other, file]]);
      this.#record(() => fs.linkSync(path, otherPath));
    } else if (otherFile !== file) {
      this.rename(root, name, root, other);
      this.#record(() => fs.renameSync(path, otherPath));
    }
  }

  override writeBack(file: Inode, upTo: number, pages?: ReadonlySet<number>): void {
    const ranges = pages === undefined ? ['0 0'] : [...pages].map((page) => `${page * PAGE} ${PAGE}`);
    const commands = ranges.flatMap((range) =>
      ['-b', '-w', '-a'].flatMap((flag) => ['-c', `sync_range ${flag} ${range}`]),
    );
    if (file !== this.#syncing && ranges.length > 0 && file.pending.some(({ step }) => step <= upTo)) {
      // Single pages follow the write with that step. A whole file precedes the rename or truncation that takes it along.
      this.#record(() => run('xfs_io', '-r', ...commands, this.#pathOf(file)), upTo + (pages ? 0.5 : -0.5));
    }
    super.writeBack(file, upTo, pages);
  }

  #change(file: Inode, dice: number, draw: Draw, fill: number): void {
    const { size } = file.cached.content;
    if (dice < 12) {
      const [offset, bytes] = [dice < 7 ? size : draw(0, size), Buffer.alloc(draw(1, 12_000), fill)];
      this.write(file, offset, bytes);
      this.#record(() => writeByPage(this.descriptors.get(file)!, offset, bytes));
    } else if (dice < 15) {
      const synced = dice < 14 ? file : this.root;
      this.#syncing = synced;
      this.sync(synced);
      this.#syncing = undefined;
      this.#record(() => fs.fsyncSync(this.descriptors.get(synced)!));
    } else if (dice === 15) {
      const newSize = draw(0, 1) * draw(0, 20_000);
      this.resize(file, newSize);
      this.#record(() => fs.truncateSync(this.#pathOf(file), newSize));
    } else if (size < 8 * PAGE) {
      this.resize(file, 8 * PAGE);
      this.#record(() => run('xfs_io', '-c', `falloc 0 ${8 * PAGE}`, this.#pathOf(file)));
    }
  }

  #pathOf(file: Inode): string {
    return `/proc/${process.pid}/fd/${this.descriptors.get(file)}`;
  }

  #record(replay: () => unknown, step = this.step): void {
    this.calls.push({ step, replay });
  }
}

/** The kernel then caches single pages, as old kernels always do, and new ones when memory is short. */
function writeByPage(descriptor: number, offset: number, bytes: Buffer): void {
  for (let done = 0; done < bytes.length;) {
    const length = Math.min(bytes.length - done, PAGE - ((offset + done) % PAGE));
    done += fs.writeSync(descriptor, bytes, done, length, offset + done);
  }
}
