/**
 * Gives a mount namespace a private copy of all files: its programs see those of the machine, and their changes end with it.
 *
 * Each file system gets an overlay, whose upper layer takes the changes. The overlays form a new root, which then covers the old one.
 * A Unix socket cannot be dialled through an overlay, so those of Docker and of the developer's databases are out of reach too.
 *
 * An ordinary user may not lay an overlay over a folder that has a mount below it. Such a folder is rebuilt, entry by entry. With a disk
 * at /mnt/data, for example, / and /mnt become new folders, while /home, /usr and /mnt/data each get an overlay.
 */

import {
  chmodSync,
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  statfsSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { release } from 'node:os';
import { join } from 'node:path';
import { tried } from '@qflow/host/child';
import { run } from '../../linux/programs.ts';
import { copyFolderItself, isWithin, MOST_COPIED_BYTES, prepareUpperLayer } from './upper-layer.ts';

export interface PrivateFilesRequest {
  /** The root of the project. */
  readonly directory: string;
  /** Further folders in which programs usually write. */
  readonly writable: readonly string[];
  /** These folders and sockets stay those of the machine. */
  readonly shared: readonly string[];
  /** A folder that does not exist yet. It takes the changes, on its disk where an overlay can use that. */
  readonly scratch: string;
}

const BATCH = 16;
const OF_KERNEL = ['/proc', '/sys', '/dev'];

const mount = (...words: readonly string[]) => run(['mount', '-n', ...words]);
const ignore = (): void => undefined;

/** The type of each mount, by its path. The kernel writes a space in a path as \040. */
function mountTable(): ReadonlyMap<string, string> {
  const decoded = (text: string) =>
    text.replace(/\\(\d{3})/g, (_, code) => String.fromCharCode(Number.parseInt(code, 8)));
  const lines = readFileSync('/proc/self/mounts', 'utf8').trim().split('\n');
  return new Map(lines.map((line) => line.split(' ')).map(([, path, type]) => [decoded(path!), type!]));
}

/** Before Linux 6.6, tmpfs lacks the attributes that an overlay needs to replace a folder. */
const hasTmpfsAttributes = (): boolean => release().localeCompare('6.6', 'en', { numeric: true }) >= 0;

/** The types of ext4, XFS and Btrfs (statfs(2)). Others may not carry an upper layer, such as the overlay of a container, or NFS. */
const DISKS = [0xef53, 0x5846_5342, 0x9123_683e];

export class PrivateFiles {
  /** Where the copy lies for this process, which keeps the machine's own files. */
  readonly root: string;
  readonly #request: PrivateFilesRequest;
  readonly #mounts = mountTable();
  #layers = 0;

  constructor({ directory, writable, shared, scratch }: PrivateFilesRequest) {
    const real = (paths: readonly string[]) => paths.filter(existsSync).map((path) => realpathSync(path));
    this.#request = { directory: realpathSync(directory), writable: real(writable), shared: real(shared), scratch };
    this.root = join(scratch, 'root');
  }

  /** @throws Error where the project cannot be copied */
  async build(): Promise<void> {
    const { shared, scratch } = this.#request;
    mkdirSync(scratch, { recursive: true, mode: 0o700 });
    // One appended line copies a whole log into the upper layer, so memory is the second choice.
    if (!DISKS.includes(statfsSync(scratch).type) && hasTmpfsAttributes()) await mount('-t', 'tmpfs', 'none', scratch);
    mkdirSync(this.root);
    await mount('-t', 'tmpfs', 'none', this.root);
    await this.#copyFolder('/');
    if (existsSync('/dev/shm')) await this.#copyFolder(realpathSync('/dev/shm'));
    for (const path of shared) {
      if (!existsSync(join(this.root, path))) writeFileSync(join(this.root, path), '');
      await mount('--bind', path, join(this.root, path));
    }
    // A runner that looks for tests would find the layers.
    await mount('-t', 'tmpfs', 'none', join(this.root, realpathSync(scratch)));
  }

  /** From now on, each program that enters the namespace has the copy as its root. */
  async cover(): Promise<void> {
    await mount('--rbind', this.root, '/');
  }

  async #copyFolder(path: string): Promise<void> {
    if (OF_KERNEL.includes(path)) return void (await mount('--rbind', path, join(this.root, path)));
    const below = [...this.#mounts.keys()].filter((one) => one !== path && isWithin(path, one));
    const failure = await this.#overlay(path).catch((thrown: Error) => thrown);
    if (failure === undefined) {
      const nearest = below.filter((one) => !below.some((other) => other !== one && isWithin(other, one)));
      await inBatches(nearest, (one) => this.#copyMount(one));
    } else if (below.length > 0) await this.#rebuild(path);
    else if (isWithin(path, this.#request.directory)) throw failure;
    else await this.#bindReadOnly(path);
  }

  async #overlay(path: string): Promise<void> {
    const { directory, writable, scratch } = this.#request;
    const layer = join(scratch, `${++this.#layers}`);
    mkdirSync(join(layer, 'work'), { recursive: true });
    prepareUpperLayer(path, join(layer, 'upper'), directory, writable);
    // Relative names keep the commas and colons of a path out of the options.
    symlinkSync(path, join(layer, 'lower'));
    // Without `volatile`, each copy and the end of the mount would wait for the disk.
    const options = 'lowerdir=lower,upperdir=upper,workdir=work,userxattr,volatile';
    await run(['mount', '-n', '-t', 'overlay', 'overlay', '-o', options, join(this.root, path)], '', layer);
    // The kernel gives these folders no rights, so a layer on disk could not be deleted.
    for (const folder of ['', 'incompat', 'incompat/volatile']) chmodSync(join(layer, 'work/work', folder), 0o700);
  }

  /** Its mount point is there already. */
  async #copyMount(path: string): Promise<void> {
    const stats = this.#statsOf(path);
    if (stats?.isDirectory()) return this.#copyFolder(path);
    if (!stats?.isFile()) return;
    if (stats.size > MOST_COPIED_BYTES) return this.#bindReadOnly(path);
    const copy = join(this.#request.scratch, `${++this.#layers}`);
    if (hasCopied(path, copy)) await mount('--bind', copy, join(this.root, path));
  }

  async #rebuild(folder: string): Promise<void> {
    copyFolderItself(folder, join(this.root, folder));
    await inBatches(namesIn(folder), (name) => this.#copyEntry(join(folder, name)));
  }

  /** Sockets and devices are left out. */
  async #copyEntry(path: string): Promise<void> {
    const target = join(this.root, path);
    const stats = this.#statsOf(path);
    if (stats?.isDirectory()) {
      mkdirSync(target, { recursive: true });
      await this.#copyFolder(path);
    } else if (stats?.isFile() && stats.size > MOST_COPIED_BYTES) {
      writeFileSync(target, '');
      await this.#bindReadOnly(path);
    } else if (stats?.isFile() || stats?.isSymbolicLink()) hasCopied(path, target);
  }

  /** `mount` does this in two steps, and may fail after the first. The path is then left empty. */
  async #bindReadOnly(path: string): Promise<void> {
    const target = join(this.root, path);
    await mount('--bind', '-o', 'ro', path, target).catch(() => run(['umount', '-n', target]).catch(ignore));
  }

  /** Undefined for an entry that this user cannot see, and for one that a look would mount. */
  #statsOf(path: string) {
    return this.#mounts.get(path) === 'autofs' ? undefined : tried(() => lstatSync(path));
  }
}

/** Each mount starts a program, and a folder such as /tmp may have thousands of entries. */
async function inBatches(paths: readonly string[], copy: (path: string) => Promise<void>): Promise<void> {
  for (let from = 0; from < paths.length; from += BATCH) await Promise.all(paths.slice(from, from + BATCH).map(copy));
}

/** None where this user may not list them. */
const namesIn = (folder: string): readonly string[] => tried(() => readdirSync(folder)) ?? [];

/** False where this user may not read the file. */
function hasCopied(path: string, target: string): boolean {
  try {
    cpSync(path, target, { preserveTimestamps: true, verbatimSymlinks: true });
    return true;
  } catch {
    return false;
  }
}
