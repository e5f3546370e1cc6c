import { accessSync, constants, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { tried } from '../child/unless.ts';

/** The flag 00010000 marks a listener, and the type 0001 a stream. The state and the inode precede the path (proc(5)). */
const listener = / 00010000 0001 \w+ +\d+ (\/.*)/g;

/**
 * The real paths of the Unix stream sockets at which a program listens, and which this user may dial. None without /proc.
 * Each network namespace has a table of its own, while the file of a socket is reachable from all of them.
 */
export function unixListeners(): readonly string[] {
  const pids = (tried(() => readdirSync('/proc')) ?? []).filter((name) => /^\d+$/.test(name));
  const tables = new Map(pids.map((pid) => `/proc/${pid}/net/unix`).map((table) => [inodeOf(table), table]));
  const text = [...tables.values()].map((table) => tried(() => readFileSync(table, 'utf8')) ?? '').join('');
  const paths = [...text.matchAll(listener)].flatMap(([, path]) => tried(() => reachable(path!)) ?? []);
  return [...new Set(paths)];
}

const inodeOf = (path: string): number | undefined => tried(() => statSync(path).ino);

function reachable(path: string): string | undefined {
  accessSync(path, constants.W_OK);
  return statSync(path).isSocket() ? realpathSync(path) : undefined;
}
