// The wire format of FUSE 7.31, as linux/fuse.h defines it.
import { constants } from 'node:os';

export const MAX_WRITE_BYTES = 2 ** 20;

const opcodes = {
  1: 'lookup',
  2: 'forget',
  3: 'getattr',
  4: 'setattr',
  5: 'readlink',
  6: 'symlink',
  8: 'mknod',
  9: 'mkdir',
  10: 'unlink',
  11: 'rmdir',
  12: 'rename',
  13: 'link',
  15: 'read',
  16: 'write',
  17: 'statfs',
  18: 'release',
  20: 'fsync',
  25: 'flush',
  26: 'init',
  27: 'opendir',
  28: 'readdir',
  29: 'releasedir',
  30: 'fsyncdir',
  35: 'create',
  36: 'interrupt',
  42: 'batchForget',
  43: 'fallocate',
  45: 'rename2',
} as const;

export type Opcode = (typeof opcodes)[keyof typeof opcodes];
/** The body of a response, or an error. */
export type Response = Buffer | keyof typeof constants.errno;
export const OK: Buffer = Buffer.alloc(0);

/** The bits of `fuse_setattr_in.valid`. */
export const SET = { mode: 1, uid: 2, gid: 4, size: 8, mtime: 32 } as const;

const HEADER_BYTES = 40;
/** The size of the structure that precedes the names in a request. */
const namesAt: Partial<Record<Opcode, number>> = { mknod: 16, mkdir: 8, rename: 8, link: 8, create: 16, rename2: 16 };

/** Its body is valid only until the next request is read. */
export class Request {
  /** Undefined for a call that this file system does not implement. Without `open`, the kernel opens files by itself. */
  readonly opcode: Opcode | undefined;
  readonly unique: bigint;
  readonly inode: number;
  readonly uid: number;
  readonly gid: number;
  readonly body: Buffer;

  constructor(bytes: Buffer) {
    this.opcode = opcodes[bytes.readUInt32LE(4) as keyof typeof opcodes];
    this.unique = bytes.readBigUInt64LE(8);
    this.inode = Number(bytes.readBigUInt64LE(16));
    this.uid = bytes.readUInt32LE(24);
    this.gid = bytes.readUInt32LE(28);
    this.body = bytes.subarray(HEADER_BYTES);
  }

  u32(at: number): number {
    return this.body.readUInt32LE(at);
  }

  u64(at: number): number {
    return Number(this.body.readBigUInt64LE(at));
  }

  name(index = 0): string {
    return this.body.toString('latin1', namesAt[this.opcode!] ?? 0).split('\0')[index]!;
  }

  /** The bytes that a read, write or fallocate is about. */
  get range(): { readonly offset: number; readonly length: number } {
    return { offset: this.u64(8), length: this.opcode === 'fallocate' ? this.u64(16) : this.u32(16) };
  }

  /** The kernel writes back pages of a memory mapping (FUSE_WRITE_CACHE). */
  get isMappedWrite(): boolean {
    return this.opcode === 'write' && (this.u32(20) & 1) !== 0;
  }

  /** The response as it goes to the device; null where the kernel expects none. */
  encode(response: Response): readonly Buffer[] | null {
    if (this.opcode === 'forget' || this.opcode === 'batchForget' || this.opcode === 'interrupt') return null;
    return typeof response === 'string'
      ? [pack(16, -constants.errno[response], this.unique)]
      : [pack(16 + response.length, 0, this.unique), response];
  }
}

/** A C structure: a bigint takes eight bytes, a number four. */
export function pack(...fields: readonly (number | bigint)[]): Buffer {
  const bytes = Buffer.allocUnsafe(fields.length * 8);
  let at = 0;
  for (const field of fields) {
    at = typeof field === 'bigint' ? bytes.writeBigUInt64LE(field, at) : bytes.writeUInt32LE(field >>> 0, at);
  }
  return bytes.subarray(0, at);
}
