import { createHash } from 'node:crypto';
import { type FSWatcher, lstatSync, readdirSync, readFileSync, readlinkSync, type Stats, watch } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { EntryChange } from '@qflow/core';
import { unless } from '../child/unless.ts';
import { type Entry, isBusy } from './entry.ts';
import { restoreEntries } from './restore.ts';
import { identityOf } from './writers.ts';

const MOST_BYTES = 256 * 2 ** 20;
const MOST_ENTRIES = 200_000;
/** Linux queues 16,384 events for all watchers of a process, and drops further ones. */
const MOST_EVENTS = 8_000;
/** Two writes within this time may give a file the same stamp. */
const TICK_MS = 20;
const gone = ['ENOENT', 'ENOTDIR', 'EISDIR', 'EINVAL'];

let events = 0;

interface Node {
  readonly path: string;
  readonly parent?: Node;
  readonly children: Map<string, Node>;
  text?: string | undefined;
  stamp?: string | undefined;
  watcher?: FSWatcher | undefined;
  /** Of a folder: nothing has happened in it or below it since its last scan. */
  isClean?: boolean;
}

interface Scan {
  readonly keeps: boolean;
  readonly open: ReadonlySet<string>;
  readonly isFull: boolean;
}

function touch(node: Node | undefined): void {
  for (let next = node; next !== undefined; next = next.parent) next.isClean = false;
}

/** Follows a folder, and keeps each content once. Only folders in which something has happened are read again. No link is followed. */
export class WatchedFolder {
  readonly #path: string;
  readonly #root: Node = { path: '', children: new Map() };
  readonly #contents = new Map<string, Buffer>();
  readonly #busy = new Set<string>();
  readonly #changes: EntryChange[] = [];
  #bytes = 0;
  #entries = 0;
  /** The count of events at the last scan that has succeeded. */
  #events = -Infinity;

  constructor(path: string) {
    this.#path = path;
  }

  /** See `FolderControl`. @param open from `filesOpenForWriting` */
  async scan(keeps: boolean, open: readonly string[]) {
    // One whole turn of the event loop delivers the events that the kernel has queued.
    await nextTurn();
    await nextTurn();
    if (unless(gone, () => lstatSync(this.#path))?.isSymbolicLink())
      throw new Error('it has become a link to another folder; copy those files into it instead');
    const isFull = open.length > 0 || events - this.#events > MOST_EVENTS;
    this.#events = -Infinity;
    this.#list(this.#root, { keeps, open: new Set(open), isFull });
    this.#events = events;
    return { changes: this.#changes.splice(0), busy: [...this.#busy] };
  }

  restore(changes: readonly EntryChange[]): void {
    restoreEntries(this.#path, changes, this.#contents);
  }

  close(): void {
    this.#empty(this.#root);
  }

  #list(folder: Node, scan: Scan): void {
    if (folder.isClean && !scan.isFull) return;
    const [place, prefix] = [join(this.#path, folder.path), folder.path && `${folder.path}/`];
    this.#watch(folder, place);
    const found = new Map<string, Stats>();
    for (const name of unless(gone, () => readdirSync(place)) ?? []) {
      const stats = name === 'node_modules' ? undefined : unless(gone, () => lstatSync(`${place}/${name}`));
      if (stats?.isFile() || stats?.isDirectory() || stats?.isSymbolicLink()) found.set(name, stats);
      if (stats?.isFile() && scan.open.has(identityOf(stats))) this.#busy.add(prefix || name);
    }
    for (const name of folder.children.keys()) if (!found.has(name)) this.#remove(folder, name);
    for (const [name, stats] of found) {
      if (!stats.isDirectory() && isBusy(prefix + name, this.#busy)) continue;
      const node = folder.children.get(name) ?? { path: prefix + name, parent: folder, children: new Map() };
      folder.children.set(name, node);
      this.#read(node, stats, scan);
    }
  }

  /** Elsewhere than on Linux events come late, so every scan reads every folder. So it does beyond the limit of watchers. */
  #watch(folder: Node, place: string): void {
    const onEvent = (): void => {
      events += 1;
      touch(folder);
    };
    // The folder may be a new one with the inode of the old.
    const old = folder.watcher;
    folder.watcher =
      process.platform === 'linux'
        ? unless([...gone, 'ENOSPC', 'EMFILE'], () => watch(place, { persistent: false }, onEvent).on('error', onEvent))
        : undefined;
    old?.close();
    folder.isClean = true;
    if (folder.watcher === undefined) touch(folder);
  }

  #read(node: Node, stats: Stats, scan: Scan): void {
    const { mode, uid, gid, ino, size, ctimeMs } = stats;
    const stamp = `${ino} ${size} ${ctimeMs}`;
    if (stamp !== node.stamp) {
      const kind = stats.isDirectory() ? 'folder' : stats.isFile() ? 'file' : 'link';
      if (kind !== 'folder') this.#empty(node);
      const content = kind === 'folder' ? '' : unless(gone, () => this.#contentOf(node, stats, scan));
      this.#set(
        node,
        content === undefined ? undefined : { kind, mode, uid, gid, content, bytes: kind === 'file' ? size : 0 },
      );
      node.stamp = content !== undefined && Date.now() - ctimeMs > TICK_MS ? stamp : undefined;
      node.isClean = false;
    }
    if (stats.isDirectory()) this.#list(node, scan);
  }

  #contentOf({ path }: Node, stats: Stats, { keeps }: Scan): string {
    if (stats.isSymbolicLink()) return readlinkSync(join(this.#path, path));
    // No checkpoint has such a file, so its size tells it apart.
    if (!keeps && stats.size > MOST_BYTES) return '';
    if (keeps && (stats.size + this.#bytes > MOST_BYTES || this.#entries > MOST_ENTRIES)) {
      throw new Error(
        `with ${path} it has had over ${MOST_BYTES / 2 ** 20} MB or ${MOST_ENTRIES} files; record fewer tests, or keep large files elsewhere`,
      );
    }
    const bytes = readFileSync(join(this.#path, path));
    const digest = createHash('sha256').update(bytes).digest('base64');
    if (keeps && !this.#contents.has(digest)) {
      this.#contents.set(digest, bytes);
      this.#bytes += bytes.length;
    }
    return digest;
  }

  #set(node: Node, entry: Entry | undefined): void {
    const [before, after] = [node.text, entry && JSON.stringify(entry)];
    if (before !== after) this.#changes.push({ path: node.path, before, after });
    this.#entries += Number(after !== undefined) - Number(before !== undefined);
    node.text = after;
  }

  #remove({ children }: Node, name: string): void {
    this.#empty(children.get(name)!);
    this.#set(children.get(name)!, undefined);
    children.delete(name);
  }

  #empty(node: Node): void {
    node.watcher?.close();
    for (const name of node.children.keys()) this.#remove(node, name);
  }
}
