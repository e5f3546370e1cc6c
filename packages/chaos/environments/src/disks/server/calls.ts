import type { DiskActivity, DiskOperation, WriteStep } from '@qflow/core';
import type { Disk } from '../model/disk.ts';
import { type Request, SET } from './protocol.ts';

/** A request that changes the disk. */
export interface Call {
  readonly operation: DiskOperation;
  /** Of a rename, the new name. */
  readonly file: string;
}

export function callOf(request: Request, { inodes }: Disk): Call | null {
  const inode = inodes.get(request.inode)!;
  switch (request.opcode) {
    case 'write':
      return { operation: 'write', file: inode.path };
    case 'fsync':
    case 'fsyncdir':
      return { operation: 'sync', file: inode.path };
    case 'rename':
    case 'rename2':
      return { operation: 'rename', file: inodes.get(request.u64(0))!.pathOf(request.name(1)) };
    case 'create':
    case 'mkdir':
    case 'link':
    case 'symlink':
      return { operation: 'create', file: inode.pathOf(request.name()) };
    case 'unlink':
    case 'rmdir':
      return { operation: 'remove', file: inode.pathOf(request.name()) };
    case 'setattr':
      return request.u32(0) & SET.size ? { operation: 'truncate', file: inode.path } : null;
    default:
      return null;
  }
}

const phrases: Readonly<Record<DiskOperation, string>> = {
  write: 'a write to',
  sync: 'an fsync of',
  rename: 'a rename to',
  create: 'the creation of',
  remove: 'the removal of',
  truncate: 'a truncation of',
};

export const describeCall = ({ operation, file }: Call): string =>
  `${phrases[operation]} \`${file === '.' ? '{data}' : file}\``;

/** A pattern for a file and its like: segments, temporary files and keys differ in the parts that have digits. */
export const familyOf = (file: string): string => file.replace(/[^/.]+/g, (part) => (/\d/.test(part) ? '*' : part));

const MAX_STEPS = 1_000;

/** Counts calls, and finds the steps that recur among them. */
export class CallLog {
  #changes = 0;
  #syncs = 0;
  #recent: readonly string[] = [];
  readonly #steps = new Map<string, WriteStep>();

  /** Returns the id of the call's step. */
  add({ operation, file }: Call): string {
    if (operation === 'sync') this.#syncs++;
    else this.#changes++;
    const files = familyOf(file);
    this.#recent = [...this.#recent.slice(-2), `${operation} ${files}`];
    const id = this.#recent.join(', ');
    const count = (this.#steps.get(id)?.count ?? 0) + 1;
    if (count > 1 || this.#steps.size < MAX_STEPS) this.#steps.set(id, { id, operation, files, count });
    return id;
  }

  summary(): Omit<DiskActivity, 'hits' | 'rules'> {
    const steps = [...this.#steps.values()].filter(({ count }) => count > 1);
    return { changes: this.#changes, syncs: this.#syncs, steps };
  }
}
