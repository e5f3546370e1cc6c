import { spawnSync } from 'node:child_process';
import { accessSync, closeSync, constants, existsSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { AttachedCommand, ProcessIdentity, StartCommand } from '@qflow/core';
import {
  contextOf,
  findProgram,
  inherited,
  listenerAmong,
  openOutput,
  type ProcessContext,
  processTable,
  type Recipe,
  wrappedCommand,
} from '@qflow/host';
import { restartCommand } from './restart-command.ts';

/** The way to restart a running service, with a summary that holds no secret; or the reason not to kill it. */
export type RestartPlan = { readonly recipe: Recipe; readonly summary: string } | { readonly refusal: string };

/** Inspects a running service, and leaves it as it is. @param state the state directory */
export function planRestart(tree: ProcessIdentity, meant: AttachedCommand, state: string): RestartPlan {
  const { start, endpoint, pidFile } = meant;
  if (start === undefined) return { refusal: 'its target does not say how to start it again' };
  try {
    const port = portOf(endpoint);
    const listener = listenerAmong(tree, port);
    const spareLog = join(state, 'output', `port-${port}.log`);
    const { recipe, summary } = existsSync('/proc/self/status')
      ? asItRuns(start, serviceContext(tree.pid, listener), spareLog)
      : asDescribed(start, spareLog);
    rehearse(recipe);
    const signs = { program: processTable.namesOf(tree.pid).at(-1), port: listener === undefined ? undefined : port };
    return { recipe: { ...recipe, ...signs, pidFile: pidFile === undefined ? undefined : writable(pidFile) }, summary };
  } catch (error) {
    return { refusal: `it could not be restarted as it runs: ${(error as Error).message}` };
  }
}

const described = 'its variables cannot be read, so "start" and "env" describe it';

function asItRuns(start: StartCommand, service: ProcessContext, spareLog: string) {
  const own = contextOf(process.pid);
  const { command, user } = restartCommand(start, service, own);
  const { outputs, umask, nice } = service;
  // Without `prlimit` the service inherits the limits of this process.
  const limits = findProgram('prlimit') === undefined ? [] : service.limits;
  const destinations = outputs.map(({ kind, path }) => {
    return kind === 'socket' ? `${spareLog} (its socket cannot be reopened)` : kind === 'pipe' ? 'its pipe' : path;
  });
  const variables = service.variables !== null ? 'with its own variables and "env"' : described;
  return {
    recipe: { command, user, outputs, umask, nice, limits, spareLog },
    summary: `as user ${service.user.uid} in ${command.directory}, output to ${[...new Set(destinations)].join(' and ')}; ${variables}`,
  };
}

/** Without /proc. A process that an ordinary user may signal is that user's own. */
function asDescribed(start: StartCommand, spareLog: string) {
  if (process.geteuid?.() === 0) throw new Error("its user is unknown here; run the test as the service's user");
  const command = { ...start, environment: { ...inherited(), ...start.environment } };
  return { recipe: { command, spareLog }, summary: `in ${start.directory}, output to ${spareLog}; ${described}` };
}

/** The pid may be that of a `su` or `sudo`, whose child serves as another user. */
function serviceContext(pid: number, listener = pid): ProcessContext {
  const [named, serving] = [contextOf(pid), contextOf(listener)];
  return named.user.uid === serving.user.uid || serving.hadPrivileges ? named : serving;
}

/** Tries everything but the service itself: its log files, limits and user, and that this user may run its program. */
function rehearse(recipe: Recipe): void {
  const { command, outputs = [] } = recipe;
  for (const output of outputs.filter(({ kind, path }) => kind === 'file' && existsSync(path))) {
    closeSync(openOutput(output));
  }
  const folders = command.executable.includes('/') ? [''] : (command.environment.PATH ?? '/usr/bin:/bin').split(':');
  const anyIsExecutable = folders.flatMap((folder) => ['-o', '-x', join(folder, command.executable)]).slice(1);
  const test = { ...command, executable: findProgram('test') ?? 'test', arguments: anyIsExecutable };
  const {
    executable,
    arguments: words,
    environment: env,
    directory: cwd,
  } = wrappedCommand({ ...recipe, command: test });
  const { status, stderr, error } = spawnSync(executable, words, { env, cwd, encoding: 'utf8', timeout: 10_000 });
  if (status !== 0) throw error ?? new Error(stderr.split('\n')[0] || `its user may not run ${command.executable}`);
}

function writable(pidFile: string): Recipe['pidFile'] {
  accessSync(pidFile, constants.W_OK);
  return { path: realpathSync(pidFile), owner: statSync(pidFile).uid };
}

function portOf(endpoint: string): number {
  if (!URL.canParse(endpoint)) return 0;
  const { port, protocol } = new URL(endpoint);
  return Number(port || (protocol === 'https:' ? 443 : 80));
}
