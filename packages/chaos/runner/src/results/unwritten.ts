import type { Io } from '../terminal/io.ts';
import { Unwritten } from './run-directory.ts';

/** What a run ends with that could not be written down: a pass without its record cannot be looked into, so it stays open. */
export function unwritten(thrown: unknown, exitCode: number, io: Pick<Io, 'error'>): number {
  if (!(thrown instanceof Unwritten)) throw thrown;
  io.error(`qflow-chaos: ${thrown.message}\n`);
  return exitCode === 0 ? 3 : exitCode;
}
