import { fileURLToPath } from 'node:url';

/** The `qflow` command as one file with its code cache, made by `npm run build`: start nodes with this. */
export function nodeProgram(): string {
  return fileURLToPath(new URL('../../dist/bundle/qflow-node-loader.cjs', import.meta.url));
}

/**
 * Variables of a node's process. By itself the C library keeps what held messages of some ten kilobytes, in pieces too small
 * for others: after 250 MB of writes a node held 70 MB for nothing. So such memory is the system's again once it is free.
 * A megabyte stays at hand: Node.js asks for 64 KiB with each read of a socket. Whenever less is left, each is mapped anew.
 */
export const nodeEnvironment = {
  MALLOC_MMAP_THRESHOLD_: '16384',
  MALLOC_TRIM_THRESHOLD_: '2097152',
  MALLOC_TOP_PAD_: '1048576',
};
