import { lstatSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { getPriority } from 'node:os';
import { limitsOf } from '../../machine/limits.ts';
import { fileOf } from '../sockets.ts';

export interface User {
  readonly uid: number;
  readonly gid: number;
  readonly groups: readonly number[];
}

/** The destination of standard output or error. A `socket` cannot be opened a second time. */
export interface Output {
  readonly kind: 'file' | 'device' | 'pipe' | 'socket';
  readonly path: string;
  /** The uid that owns it. */
  readonly owner: number;
}

/** The circumstances in which a process runs, from /proc (proc(5)). */
export interface ProcessContext {
  readonly user: User;
  /** Null where a process title has overwritten them. */
  readonly variables: Readonly<Record<string, string>> | null;
  readonly directory: string;
  readonly outputs: readonly Output[];
  readonly umask: number;
  readonly nice: number;
  /** As options of `prlimit`. */
  readonly limits: readonly string[];
  /** Equal for processes that share root directory, network, pids and users. */
  readonly namespaces: string;
  /** It holds capabilities that its user lacks, or has changed its user since its start. */
  readonly hadPrivileges: boolean;
}

/** @throws where there is no /proc, or this user may not read it */
export function contextOf(pid: number): ProcessContext {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const field = (name: string): readonly string[] =>
    new RegExp(`^${name}:(.*)`, 'm').exec(status)?.[1]?.match(/\S+/g) ?? [];
  const user = { uid: Number(field('Uid')[1]), gid: Number(field('Gid')[1]), groups: field('Groups').map(Number) };
  // The kernel gives these files to root when a process changes its user.
  const hasChangedUser = statSync(`/proc/${pid}/environ`).uid !== user.uid;
  return {
    user,
    variables: variablesIn(readFileSync(`/proc/${pid}/environ`, 'utf8')),
    directory: readlinkSync(`/proc/${pid}/cwd`),
    outputs: [outputOf(pid, 1), outputOf(pid, 2)],
    umask: Number.parseInt(field('Umask')[0] ?? '022', 8),
    nice: getPriority(pid),
    limits: limitsIn(limitsOf(pid)),
    namespaces: ['root', 'ns/net', 'ns/pid', 'ns/user'].map((link) => readlinkSync(`/proc/${pid}/${link}`)).join(),
    hadPrivileges: user.uid !== 0 && (hasChangedUser || /[^0]/.test(field('CapAmb')[0] ?? '')),
  };
}

/** Parses /proc/PID/environ. A process title leaves its own text there, and padding of zeros or spaces. */
export function variablesIn(environ: string): Readonly<Record<string, string>> | null {
  const entries = environ.split('\0');
  if (entries.pop() !== '' || !entries.every((entry) => /^[^=\s][^=]*=/.test(entry))) return null;
  return Object.fromEntries(entries.map((entry) => entry.split(/=(.*)/s, 2)));
}

function outputOf(pid: number, descriptor: number): Output {
  const link = `/proc/${pid}/fd/${descriptor}`;
  const path = fileOf(pid, String(descriptor));
  // The mode of the link is that of the descriptor.
  if (path === '' || (lstatSync(link).mode & 0o200) === 0) return { kind: 'device', path: '/dev/null', owner: 0 };
  const stats = statSync(link);
  if (stats.isFIFO()) return { kind: 'pipe', path: link, owner: stats.uid };
  if (stats.isFile()) return { kind: 'file', path: path.replace(/ \(deleted\)$/, ''), owner: stats.uid };
  return { kind: stats.isCharacterDevice() ? 'device' : 'socket', path, owner: stats.uid };
}

const limitNames = {
  as: 'address space',
  core: 'core file size',
  cpu: 'cpu time',
  data: 'data size',
  fsize: 'file size',
  memlock: 'locked memory',
  nofile: 'open files',
  nproc: 'processes',
  stack: 'stack size',
};

const limitsIn = (text: string): readonly string[] =>
  Object.entries(limitNames).flatMap(([option, name]) => {
    const [, soft, hard] = new RegExp(`^Max ${name} +(\\S+) +(\\S+)`, 'm').exec(text) ?? [];
    return soft === undefined ? [] : [`--${option}=${soft}:${hard}`];
  });
