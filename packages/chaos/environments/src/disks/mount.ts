import { spawnSync } from 'node:child_process';
import { accessSync, constants } from 'node:fs';
import { resolve } from 'node:path';
import type { ProcessIdentity } from '@qflow/core';
import {
  type Channel,
  channelTo,
  entryFile,
  findProgram,
  runProgram,
  type SpawnedProcess,
  spawnProcess,
} from '@qflow/host';
import type { Program } from '../deployment/network.ts';
import type { Commands } from './server/commands.ts';

/** The server holds the data in memory, up to three times. */
const CAP_BYTES = 512 * 2 ** 20;
const RESPONDS_WITHIN_MS = 30_000;
/** System V shared memory does not outlive a power failure either. */
const spaces = ['--mount', '--ipc'];
const userSpace = ['--user', '--map-root-user'];

export interface MountOptions {
  readonly directory: string;
  /** The run label, by which the watchdog finds the server. */
  readonly mark?: string;
  /** Enters the namespaces that the node has already. */
  enter?(program: Program): Program;
  readonly capBytes?: number;
}

/** A file server, mounted over a directory in a namespace. The mount ends with the namespace's last process. */
export interface Mount {
  readonly server: ProcessIdentity;
  /** Resolves with the reason once the server is gone. */
  readonly ended: Promise<string>;
  /** @throws Error with the same reason */
  readonly call: Channel<Commands>['call'];
  /** Runs a program in the namespace, with the same pid and user. */
  wrap(program: Program, workingDirectory?: string): Program;
  /** Also releases killed processes that wait for a response. */
  kill(): Promise<void>;
}

/** A node may have a PATH of its own, so the tools are named by their full paths. */
const tool = (name: string): string => findProgram(name, process.env.PATH) ?? name;

let hasNamespaces: boolean | undefined;

/** The obstacles that show without an attempt to mount, or null. */
export function whyNoFuse(): string | null {
  if (process.platform !== 'linux') return 'disk faults need FUSE on Linux';
  const missing = ['unshare', 'nsenter', 'mount'].find((name) => tool(name) === name);
  if (missing !== undefined) return `there is no program "${missing}"; apt-get install util-linux mount`;
  try {
    accessSync('/dev/fuse', constants.R_OK | constants.W_OK);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT'
      ? 'there is no /dev/fuse; run "modprobe fuse", or start the container with --device /dev/fuse'
      : 'this user may not open /dev/fuse; most systems give it the mode 0666';
  }
  hasNamespaces ??= [[], userSpace].some(
    (user) => spawnSync(tool('unshare'), [...user, ...spaces, 'true']).status === 0,
  );
  return hasNamespaces ? null : 'this user cannot create a mount namespace; allow user namespaces, or run as root';
}

/** Starts the server. Its first response tells that the directory is mounted. */
export async function startMount(options: MountOptions): Promise<Mount> {
  const { directory, mark, enter = (program) => program, capBytes = CAP_BYTES } = options;
  const unshare = (...words: readonly string[]) => enter({ executable: tool('unshare'), arguments: words });
  // A user namespace has a single user, so root goes without one: its programs may switch to another user.
  const isPrivileged = await succeeds(unshare(...spaces, 'true'));
  const server = [process.execPath, entryFile(import.meta.url, 'disks/server/main.js'), directory, String(capBytes)];
  const spawned = await spawnProcess({
    ...unshare(...(isPrivileged ? [] : userSpace), ...spaces, '--', ...server),
    environment: { UV_THREADPOOL_SIZE: '1', UV_USE_IO_URING: '0' },
    ...(mark === undefined ? {} : { mark }),
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  const { identity } = spawned;
  const joined = [`--target=${identity.pid}`, ...spaces, ...(isPrivileged ? [] : ['--user', '--preserve-credentials'])];
  const ownUser = isPrivileged ? [] : [`--map-user=${process.getuid?.()}`, `--map-group=${process.getgid?.()}`];
  return {
    server: identity,
    ...commandsOf(spawned),
    wrap({ executable, arguments: words }, workingDirectory = '.') {
      // The directory is entered after the namespace, or the program would work beneath the mount.
      const inside = [tool('unshare'), ...ownUser, `--wd=${resolve(workingDirectory)}`];
      return { executable: tool('nsenter'), arguments: [...joined, '--', ...inside, '--', executable, ...words] };
    },
  };
}

const succeeds = ({ executable, arguments: words }: Program): Promise<boolean> =>
  runProgram([executable, ...words]).then(
    () => true,
    () => false,
  );

function commandsOf({ child }: SpawnedProcess): Pick<Mount, 'call' | 'ended' | 'kill'> {
  const stopped = (reason: string): string => `the file server stopped: ${reason}`;
  const { call, ended, kill } = channelTo<Commands>(child, { failure: (reason) => new Error(stopped(reason)) });
  return {
    ended: ended.then(stopped),
    kill: () => kill(),
    call(name, ...values) {
      const timer = setTimeout(kill, RESPONDS_WITHIN_MS, `it did not respond within ${RESPONDS_WITHIN_MS / 1_000} s`);
      return call(name, ...values).finally(() => clearTimeout(timer));
    },
  };
}
