import * as z from 'zod';
import type { LastingHarm } from './harm.ts';

/** Open files and sockets of a process, as the kernel counts them, and what becomes of who is new. */
export interface Descriptors {
  /** Numbers from this one on are given to nothing. */
  readonly limit: number;
  /** The limit from before any fault that is in force. */
  readonly original?: number;
  /** How many below it are given to nothing now. */
  readonly free: number;
  /** How many connections to the node's API were closed as soon as they were opened, since its descriptors ran out. */
  readonly turnedAway: number;
}

/**
 * A process may open no more files than it holds, and connections to the node's API take up whatever it closes: it can take
 * nobody new.
 */
export const descriptorsExhausted = {
  name: 'resources.descriptors',
  command: 'prlimit --pid <pid of the node> --nofile=<what it holds>: and connections to its API; undone by prlimit',
  undone: 'give exactly these processes their limit of open files back (prlimit)',
  // Of util-linux, which nearly every Linux has; `qflow-chaos doctor` says where it is missing.
  program: 'prlimit',
  ends: 'resources.restore',
  by: 'environment',
  level: z.strictObject({}),
  example: {},
  left: (node) => `${node} may hold no more files than it does`,
} as const satisfies LastingHarm;
