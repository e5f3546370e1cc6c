import * as fs from 'node:fs';
import { PAGE, ZEROS } from '../model/content.ts';
import { Disk } from '../model/disk.ts';
import type { Inode, Permissions } from '../model/inode.ts';

const { S_IFDIR, S_IFLNK, S_IFREG } = fs.constants;
const chunk = Buffer.alloc(256 * PAGE);
const below = (path: Buffer, name: string): Buffer => Buffer.concat([path, Buffer.from(`/${name}`, 'latin1')]);
const permissionsOf = ({ mode, uid, gid }: fs.Stats): Permissions => ({ mode, uid, gid });

/** Reads a plain directory into a disk on which everything is durable. @param onStored may throw to stop at a cap */
export function load(directory: string, onStored: (bytes: number) => void): Disk {
  const disk = new Disk(permissionsOf(fs.statSync(directory)));
  const known = new Map<number, Inode>();
  let storedBytes = 0;

  function readFile(file: Inode, path: Buffer, size: number): void {
    const descriptor = fs.openSync(path, 'r');
    for (let start = 0; start < size; start += chunk.length) {
      const bytes = chunk.subarray(0, fs.readSync(descriptor, chunk, 0, chunk.length, start));
      for (let at = 0; at < bytes.length; at += PAGE) {
        const page = bytes.subarray(at, at + PAGE);
        if (page.equals(ZEROS)) continue;
        for (const { content } of [file.cached, file.durable]) content.write(start + at, page);
        storedBytes += PAGE;
      }
      onStored(storedBytes);
    }
    fs.closeSync(descriptor);
    for (const { content } of [file.cached, file.durable]) content.resize(size);
    // Holes cannot be told from preallocated space here, and a full disk must not refuse the latter.
    file.reservedBytes = size;
  }

  function read(path: Buffer, given?: Inode): Inode {
    const status = fs.lstatSync(path);
    const linked = status.isFile() && status.nlink > 1 ? known.get(status.ino) : undefined;
    if (linked !== undefined) return linked;
    const inode = given ?? disk.create(permissionsOf(status));
    inode.modifiedMs = status.mtimeMs;
    known.set(status.ino, inode);
    if (status.isFile()) readFile(inode, path, status.size);
    if (status.isSymbolicLink()) disk.write(inode, 0, fs.readlinkSync(path, 'buffer'));
    const names = status.isDirectory() ? fs.readdirSync(path, 'latin1') : [];
    for (const name of names) disk.name([[inode, name, read(below(path, name))]]);
    return inode;
  }

  read(Buffer.from(directory), disk.root);
  disk.syncAll();
  return disk;
}

/** Writes the durable state to a new path. Sockets and pipes are left out. */
export function save(inode: Inode, path: Buffer, saved = new Map<Inode, Buffer>()): void {
  const { permissions, content, entries } = inode.durable;
  const linked = saved.get(inode);
  if (linked !== undefined) fs.linkSync(linked, path);
  else if (inode.type === S_IFLNK) fs.symlinkSync(content.read(), path);
  else if (inode.type === S_IFDIR) {
    fs.mkdirSync(path, 0o700);
    for (const [name, child] of entries) save(child, below(path, name), saved);
  } else if (inode.type === S_IFREG) {
    const descriptor = fs.openSync(path, 'wx', 0o600);
    for (const [index, page] of content.pages) {
      if (page !== ZEROS) fs.writeSync(descriptor, page, 0, PAGE, index * PAGE);
    }
    fs.ftruncateSync(descriptor, content.size);
    fs.closeSync(descriptor);
    saved.set(inode, path);
  } else return;
  fs.lchownSync(path, permissions.uid, permissions.gid);
  if (inode.type !== S_IFLNK) fs.chmodSync(path, permissions.mode & 0o7777);
  fs.lutimesSync(path, inode.modifiedMs / 1_000, inode.modifiedMs / 1_000);
}
