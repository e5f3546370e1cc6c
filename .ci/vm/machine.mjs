// The guest as its kernel reports it. The tool's own scan for leftovers is under test, so these do not use it.
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';

const linesOf = (program, ...words) => execFileSync(program, words, { encoding: 'utf8' }).trim().split('\n');

export const processes = () =>
  linesOf('ps', '-U', 'user', '-o', 'pid=,state=,comm=')
    .map((line) => line.trim().split(/\s+/))
    .map(([pid, state, name]) => ({ pid, state, name }))
    .filter(({ name }) => name !== 'ps');

/** Counts mounts and open devices in all namespaces. */
export const fuseUsers = () =>
  existsSync('/sys/module/fuse') ? Number(readFileSync('/sys/module/fuse/refcnt', 'utf8')) : 0;

/** A run must leave all of this as it was. */
export const inventory = () => ({
  processes: processes().map(({ pid, name }) => `${pid} ${name}`),
  mounts: readFileSync('/proc/mounts', 'utf8'),
  fuseUsers: fuseUsers(),
  interfaces: readdirSync('/sys/class/net'),
  ipc: linesOf('ipcs'),
  // Node.js keeps compiled code in /tmp.
  files: ['.', '/tmp', '/var/tmp', '/dev/shm'].flatMap((folder) =>
    readdirSync(folder)
      .filter((name) => name !== 'node-compile-cache')
      .map((name) => `${folder}/${name}`),
  ),
});
