import { readdirSync, readFileSync } from 'node:fs';
import type { Holdings, ProcessIdentity } from '@qflow/core';
import { membersOf } from '../processes/identity.ts';
import { processTable } from '../processes/process-tables/of-this-machine.ts';
import { fileOf, type SocketsOnPort, socketsNow } from '../processes/sockets.ts';

const apiOnly = /^http:\/\/[^/]*:(\d+)$/;

/**
 * What a process holds, with those that it stands for, as the kernel says: open files and sockets, threads, memory.
 * Connections of clients, which come and go as they ask, are left out: those on the port of `endpoint`. Null when the
 * process is gone, or the kernel does not tell.
 */
export type HoldingsOf = (identity: ProcessIdentity, endpoint: string | null) => Holdings | null;

/** For one moment. No client asks while the kernel lists processes and sockets, so it does that once for all nodes. */
export function holdingsNow(): HoldingsOf {
  const processes = processTable.all();
  const socketsOnPort = socketsNow();
  return (identity, endpoint) =>
    together(membersOf(identity, processes).flatMap(({ pid }) => ofProcess(pid, endpoint, socketsOnPort) ?? []));
}

function together(all: readonly Held[]): Holdings | null {
  const total = (name: keyof Held): number => all.reduce((sum, held) => sum + held[name], 0);
  return all.length === 0
    ? null
    : {
        descriptors: total('descriptors'),
        threads: total('threads'),
        residentMegabytes: total('residentMegabytes'),
        /** The most that it ever was. */
        peakMegabytes: total('peakMegabytes'),
      };
}

type Held = Record<'descriptors' | 'threads' | 'residentMegabytes' | 'peakMegabytes', number>;

function ofProcess(pid: number, endpoint: string | null, socketsOnPort: SocketsOnPort): Held | null {
  try {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    const [, port] = apiOnly.exec(endpoint ?? '') ?? [];
    const ofClients = port === undefined ? new Set<string>() : socketsOnPort(pid, Number(port));
    const files = readdirSync(`/proc/${pid}/fd`).filter((name) => !ofClients.has(fileOf(pid, name)));
    return {
      descriptors: files.length,
      threads: fieldOf(status, 'Threads'),
      residentMegabytes: Math.round(fieldOf(status, 'VmRSS') / 1024),
      peakMegabytes: Math.round(fieldOf(status, 'VmHWM') / 1024),
    };
  } catch {
    return null;
  }
}

/** A number of /proc/PID/status (proc(5)); memory is in KiB there. */
function fieldOf(status: string, name: string): number {
  return Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(status)?.[1] ?? 0);
}
