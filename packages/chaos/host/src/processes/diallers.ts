import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { findProgram } from './find-program.ts';
import { socketsOf } from './sockets.ts';

type Accepted = Pick<Socket, 'localPort' | 'remotePort'> & {
  /** A process in the network namespace of the connection. Default: this one. */
  readonly networkOf?: number | undefined;
};
type HasDialled = (pid: number) => boolean;

/** The kernel may skip a line of a table that changes while it is read. */
const READINGS = ['tcp', 'tcp6', 'tcp', 'tcp6', 'tcp', 'tcp6'];

/** Tells which processes hold the other end of a connection that this process has accepted on loopback. */
export const diallersOf = (socket: Accepted, hasProc = existsSync('/proc/net/tcp')): Promise<HasDialled> =>
  hasProc ? byProc(socket) : byLsof(socket);

async function byProc({ localPort = 0, remotePort = 0, networkOf }: Accepted): Promise<HasDialled> {
  const [from, to] = [remotePort, localPort].map((port) => port.toString(16).padStart(4, '0'));
  // Six fields lie between the remote address and the inode, which is 0 for a closed socket (proc(5)).
  const line = new RegExp(`:${from} \\w+:${to}(?: +\\S+){6} +([1-9]\\d*)`, 'i');
  for (const table of READINGS) {
    const inode = line.exec(await readFile(`/proc/${networkOf ?? 'self'}/net/${table}`, 'latin1').catch(() => ''))?.[1];
    if (inode !== undefined) return (pid) => socketsOf(pid)?.includes(`socket:[${inode}]`) ?? false;
  }
  return () => false;
}

function byLsof({ localPort, remotePort }: Accepted): Promise<HasDialled> {
  const lsof = findProgram('lsof', '/usr/sbin:/usr/bin') ?? 'lsof';
  const connection = new RegExp(`:${remotePort}->.*:${localPort}$`, 'm');
  return new Promise((resolve) => {
    execFile(lsof, ['-nP', '-Fn', `-iTCP:${remotePort}`], (_, output) => {
      const holders = output.split(/^p/m).filter((files) => connection.test(files));
      resolve((pid) => holders.some((files) => files.startsWith(`${pid}\n`)));
    });
  });
}
