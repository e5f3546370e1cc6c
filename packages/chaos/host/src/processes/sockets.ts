import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import type { ProcessIdentity } from '@qflow/core';
import { tried } from '../child/unless.ts';
import { identityOf, membersOf } from './identity.ts';

/** What a descriptor of a process stands for (`/proc/PID/fd`); nothing once it is closed. */
export const fileOf = (pid: number, name: string): string => tried(() => readlinkSync(`/proc/${pid}/fd/${name}`)) ?? '';

/** `socket:[inode]` of every socket that a process holds. Undefined where it is gone, or another user's. */
export const socketsOf = (pid: number): readonly string[] | undefined =>
  tried(() => readdirSync(`/proc/${pid}/fd`))
    ?.map((name) => fileOf(pid, name))
    .filter((file) => file.startsWith('socket:'));

/** `socket:[inode]` of every TCP socket that is bound to this local port, in the network of a process. */
export type SocketsOnPort = (pid: number, port: number) => ReadonlySet<string>;

/** `listening` leaves out the connections that a listener has accepted. */
type SocketState = 'any' | 'listening';

const TCP_LISTEN = '0A';

/** For one moment: it reads each network's sockets once, since the kernel goes through those of the whole machine for that. */
export function socketsNow(state: SocketState = 'any'): SocketsOnPort {
  const linesByNetwork = new Map<string, readonly string[]>();
  return (pid, port) => {
    const network = readlinkSync(`/proc/${pid}/ns/net`);
    const lines = linesByNetwork.get(network) ?? ['tcp', 'tcp6'].flatMap((table) => linesOf(pid, table));
    linesByNetwork.set(network, lines);
    // Field 1 is address:port in hex, 3 the state, 9 the inode (proc(5)).
    const ending = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
    const sockets = lines.filter((line) => line.includes(ending)).map((line) => line.trim().split(/\s+/));
    const onPort = sockets.filter((fields) => fields[1]?.endsWith(ending));
    const wanted = onPort.filter((fields) => state === 'any' || fields[3] === TCP_LISTEN);
    return new Set(wanted.map((fields) => `socket:[${fields[9]}]`));
  };
}

const linesOf = (pid: number, table: string): string[] => readFileSync(`/proc/${pid}/net/${table}`, 'utf8').split('\n');

/**
 * Who serves: of all processes that an identity stands for, the one with a socket on this port. A node may be started by a shell, or by
 * npm, and what is taken from these harms nobody. Where none has one, it is the process itself.
 */
export function serverAmong(identity: ProcessIdentity, port: number): ProcessIdentity {
  const pid = membersOf(identity).some((one) => one.pid !== identity.pid) ? listenerAmong(identity, port) : undefined;
  return (pid === undefined ? null : identityOf(pid)) ?? identity;
}

/** The pid of the oldest member with a socket on this local port. */
export function listenerAmong(identity: ProcessIdentity, port: number): number | undefined {
  const socketsOnPort = socketsNow();
  return membersOf(identity).find(({ pid }) => hasSocketOn(socketsOnPort, pid, port))?.pid;
}

/** Whether any of these processes has such a socket on this local port. */
export function holdsPort(pids: readonly number[], port: number, state: SocketState): boolean {
  const socketsOnPort = socketsNow(state);
  return pids.some((pid) => hasSocketOn(socketsOnPort, pid, port));
}

function hasSocketOn(socketsOnPort: SocketsOnPort, pid: number, port: number): boolean {
  const onPort = tried(() => socketsOnPort(pid, port));
  return onPort !== undefined && (socketsOf(pid) ?? []).some((socket) => onPort.has(socket));
}
