import { PAGE, pageOf, ZEROS } from './content.ts';
import { Inode, type PendingWrite, type Permissions } from './inode.ts';

/** Without an inode, the name is removed. */
type NameChange = readonly [parent: Inode, name: string, inode?: Inode | undefined];

/** Linux writes dirty pages back after `vm.dirty_expire_centisecs`, or when there are too many. */
const WRITE_BACK_SECONDS = 30;
const MAX_PENDING_BYTES = 256 * 2 ** 20;

/** A file system in memory that knows which changes are durable. docs/testing/disks.md has its rules. */
export class Disk {
  readonly root: Inode;
  readonly inodes = new Map<number, Inode>();
  /** Files with pending writes. */
  readonly dirty = new Set<Inode>();
  /** Numbers all changes. */
  step = 0;
  /** The journal is durable up to this step. */
  committed = 0;
  #journal: { readonly step: number; apply(step: number): void }[] = [];
  /** The step at each of the last ticks, newest first. */
  #ticks: readonly number[] = [];
  #pendingBytes = 0;
  #lastId = 0;

  constructor(root: Permissions) {
    this.root = this.create(root);
    this.root.links = 1;
  }

  create(permissions: Permissions): Inode {
    const inode = new Inode(++this.#lastId, permissions);
    this.inodes.set(inode.id, inode);
    return inode;
  }

  /** A crash keeps all of these changes or none. */
  name(changes: readonly NameChange[], onCommit?: (step: number) => void): void {
    const apply = (state: 'cached' | 'durable'): void => {
      for (const [parent, name, inode] of changes) {
        if (inode === undefined) parent[state].entries.delete(name);
        else parent[state].entries.set(name, inode);
      }
    };
    for (const [parent, name, inode] of changes) {
      const former = parent.cached.entries.get(name);
      if (former !== undefined) former.links--;
      if (inode === undefined) continue;
      inode.links++;
      inode.place = { parent, name };
    }
    apply('cached');
    this.#log((step) => {
      apply('durable');
      onCommit?.(step);
    });
  }

  rename(from: Inode, name: string, to: Inode, newName: string): void {
    const inode = from.cached.entries.get(name)!;
    const replaces = to.cached.entries.has(newName);
    const removal: NameChange = [from, name];
    this.name([removal, [to, newName, inode]], (step) => {
      if (replaces) inode.replacedAt = step;
    });
    inode.renamedAt = this.step;
  }

  setPermissions(inode: Inode, permissions: Permissions): void {
    inode.cached.permissions = permissions;
    this.#log(() => {
      inode.durable.permissions = permissions;
    });
  }

  resize(file: Inode, size: number): void {
    const shrinks = size < file.cached.content.size;
    file.flushesOnClose ||= shrinks || size === 0;
    if (shrinks) file.reservedBytes = Math.min(file.reservedBytes, size);
    for (const page of file.dropped.keys()) if (page * PAGE >= size) file.dropped.delete(page);
    file.cached.content.resize(size);
    this.#log((step) => {
      this.writeBack(file, step);
      file.durable.content.resize(size);
    });
    if (shrinks && size === 0) file.emptiedAt = this.step;
  }

  /** ext4 and XFS both write a truncated file out when it is closed. */
  close(file: Inode): void {
    if (file.flushesOnClose) this.#log((step) => this.writeBack(file, step));
    file.flushesOnClose = false;
  }

  /** How many of these bytes a full disk accepts: those before the first page that the file does not own yet. */
  ownedBytes(file: Inode, offset: number, length: number): number {
    let page = Math.max(pageOf(offset), Math.ceil(file.reservedBytes / PAGE));
    while (page * PAGE < offset + length && file.cached.content.pages.has(page)) page++;
    return Math.max(0, Math.min(length, page * PAGE - offset));
  }

  write(file: Inode, start: number, data: Buffer): void {
    const step = ++this.step;
    const { content } = file.cached;
    for (let offset = start; offset < start + data.length;) {
      const page = pageOf(offset);
      const part = data.subarray(offset - start, (page + 1) * PAGE - start);
      const bytes = part.equals(ZEROS) ? ZEROS : Buffer.from(part);
      content.write(offset, bytes);
      // A page is written whole, so it takes along the bytes that a failed sync has dropped.
      const write = file.dropped.delete(page)
        ? { step, offset: page * PAGE, bytes: content.read(page * PAGE, PAGE) }
        : { step, offset, bytes };
      file.pending.push(write);
      this.#pendingBytes += write.bytes.length;
      this.dirty.add(file);
      offset += bytes.length;
    }
    if (this.#pendingBytes > MAX_PENDING_BYTES) this.syncAll();
  }

  /** Any sync commits the whole journal: real file systems mostly do, and always may. */
  sync(inode: Inode): void {
    this.commit(this.step);
    this.writeBack(inode, this.step);
    inode.emptiedAt = 0;
  }

  syncAll(): void {
    for (const inode of [this.root, ...this.dirty]) this.sync(inode);
  }

  /** As on Linux, the pages count as clean from now on, so the next sync succeeds without them. */
  failSync(file: Inode): void {
    for (const { offset, bytes } of this.#take(file, () => true)) {
      file.dropped.set(pageOf(offset), (file.dropped.get(pageOf(offset)) ?? 0) + bytes.length);
    }
  }

  /** To be called once a second. */
  tick(): void {
    this.#ticks = [this.step, ...this.#ticks].slice(0, WRITE_BACK_SECONDS);
    const expired = this.stepBefore(WRITE_BACK_SECONDS);
    this.commit(expired);
    for (const file of this.dirty) if (file.pending[0]!.step <= expired) this.sync(file);
  }

  stepBefore(seconds: number): number {
    return this.#ticks[seconds - 1] ?? 0;
  }

  commit(upTo: number): void {
    const due = this.#journal.findLastIndex(({ step }) => step <= upTo) + 1;
    for (const { step, apply } of this.#journal.splice(0, due)) apply(step);
    this.committed = Math.max(this.committed, upTo);
  }

  /** Makes the writes up to a step durable. @param pages default: all */
  writeBack(file: Inode, upTo: number, pages?: ReadonlySet<number>): void {
    const isDue = ({ step, offset }: PendingWrite): boolean => step <= upTo && pages?.has(pageOf(offset)) !== false;
    for (const { offset, bytes } of this.#take(file, isDue)) file.durable.content.write(offset, bytes);
  }

  storedBytes(): number {
    return [...this.inodes.values()].reduce((sum, { cached }) => sum + Math.max(PAGE, cached.content.storedBytes()), 0);
  }

  #take(file: Inode, isDue: (write: PendingWrite) => boolean): readonly PendingWrite[] {
    const taken = file.pending.filter(isDue);
    file.pending = file.pending.filter((write) => !isDue(write));
    if (file.pending.length === 0) this.dirty.delete(file);
    for (const { bytes } of taken) this.#pendingBytes -= bytes.length;
    return taken;
  }

  #log(apply: (step: number) => void): void {
    this.#journal.push({ step: ++this.step, apply });
  }
}
