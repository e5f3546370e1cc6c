import { existsSync } from 'node:fs';
import { type ProgramFailed, runProgram } from '../programs/run-program.ts';
import { findProgram } from './find-program.ts';
import { socketTable } from './socket-table.ts';
import { socketsOf } from './sockets.ts';

/** Whether the process holds a TCP or UDP socket. True also where the machine does not tell. */
export const mayUseNetwork = (pid: number, hasProc = existsSync('/proc/net/tcp')): Promise<boolean> =>
  hasProc ? byProc(pid) : byLsof(pid);

async function byProc(pid: number): Promise<boolean> {
  const held = socketsOf(pid);
  if (held === undefined) return true;
  if (held.length === 0) return false;
  return [...(await socketTable('tcp')), ...(await socketTable('udp'))].some(({ file }) => held.includes(file));
}

async function byLsof(pid: number): Promise<boolean> {
  const lsof = findProgram('lsof', '/usr/sbin:/usr/bin') ?? 'lsof';
  const { output } = await runProgram([lsof, '-nP', '-Ft', '-p', `${pid}`]).catch((failed: ProgramFailed) => failed);
  // Every process that lsof can read has a working directory.
  return !/^tV?DIR$/m.test(output) || /^tIPv[46]$/m.test(output);
}
