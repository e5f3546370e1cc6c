import { readFileSync, statSync } from 'node:fs';
import type { StartCommand } from '@qflow/core';
import { findProgram } from '../find-program.ts';
import type { Output, User } from './process-context.ts';

/** Everything needed to restart a service as it ran. It holds secrets, so it lies in a private state file and never in results. */
export interface Recipe {
  /** Its `environment` is complete: nothing is inherited. */
  readonly command: StartCommand;
  /** Absent: the user of this process. */
  readonly user?: User | undefined;
  readonly limits?: readonly string[];
  readonly umask?: number;
  readonly nice?: number;
  /** Standard output and error. */
  readonly outputs?: readonly Output[];
  /** Takes the output whose destination cannot be opened again. */
  readonly spareLog?: string;
  readonly pidFile?: { readonly path: string; readonly owner: number } | undefined;
  /** The program of its main process, and the port that it listened on: signs that a restart is complete. */
  readonly program?: string | undefined;
  readonly port?: number | undefined;
  readonly startsWithinMs?: number;
}

/** @throws unless the file is this user's alone, since it names a command to run */
export function readRecipe(path: string): Recipe {
  const { uid, mode } = statSync(path);
  if (uid !== process.geteuid?.() || (mode & 0o077) !== 0) throw new Error(`${path} is not private to this user`);
  return JSON.parse(readFileSync(path, 'utf8')) as Recipe;
}

/** The command behind the programs that set its limits and user. Each one replaces itself with the next, so the pid stays. */
export function wrappedCommand({ command, user, limits = [] }: Recipe): StartCommand {
  const switched = user === undefined ? command : asUser(user, command);
  return limits.length === 0 ? switched : behind('prlimit', [...limits, '--'], switched);
}

/**
 * The variables of another user must not reach a program that runs as root (`LD_PRELOAD`), nor a command line, which all users can
 * read. So they travel under neutral names, and `env` unpacks them after the switch.
 */
function asUser({ uid, gid, groups }: User, command: StartCommand): StartCommand {
  const packed = Object.entries(command.environment).map(([name, value], place) => [`V${place}`, `${name}=${value}`]);
  const unpacking = behind('env', ['-S', ['-i', '--', ...packed.map(([name]) => `\${${name}}`)].join(' ')], command);
  const ids = [`--reuid=${uid}`, `--regid=${gid}`, groups.length === 0 ? '--clear-groups' : `--groups=${groups}`];
  return { ...behind('setpriv', [...ids, '--'], unpacking), environment: Object.fromEntries(packed) };
}

const behind = (program: string, options: readonly string[], command: StartCommand): StartCommand => ({
  ...command,
  executable: findProgram(program) ?? `/usr/bin/${program}`,
  arguments: [...options, command.executable, ...command.arguments],
});
