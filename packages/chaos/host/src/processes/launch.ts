import { closeSync } from 'node:fs';
import { setPriority } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ProcessIdentity, Undo } from '@qflow/core';
import { identityOf, isOfThisBoot, membersOf, stateOf } from './identity.ts';
import { processesOwnedBy } from './marked-processes.ts';
import { processTable } from './process-tables/of-this-machine.ts';
import { type Recipe, readRecipe, wrappedCommand } from './restart/recipe.ts';
import { openOutputs, readPidFile, writePidFile } from './restart/service-files.ts';
import { untilReaped } from './signals.ts';
import { listenerAmong } from './sockets.ts';
import { describeExit, inherited, type SpawnedProcess, spawnProcess } from './spawned-process.ts';
import { tagFor } from './tags.ts';

export type Launch = Extract<Undo, { readonly undo: 'processes.launch' }>;

/** Carried by a process that was started again in place of one that a run killed. */
const keyVariable = 'QFLOW_CHAOS_RESTORES';
/** A main process counts once two looks this far apart agree: a daemon may fork after it has opened its port. */
const settlesMs = 100;

/** The process that stands for the node now: the one that was there, or the one that was started in its place; null when none lives. */
export function standingFor({ process, key }: Pick<Launch, 'process' | 'key'>): ProcessIdentity | null {
  if (stateOf(process) !== 'gone') return process;
  const [oldest] = processesOwnedBy(key, keyVariable);
  return oldest === undefined ? null : treeOf(oldest, key);
}

const treeOf = (root: ProcessIdentity, key: string): ProcessIdentity => ({
  ...root,
  reach: 'descendants',
  tag: tagFor(keyVariable, key),
});

/**
 * Restarts the node as it ran, unless a process stands for it, and waits until it listens. False when there was nothing to start,
 * as after a restart of the machine, which ends processes by itself.
 * @throws when it cannot be started, or exits
 */
export async function launchAgain(launch: Launch): Promise<boolean> {
  if (!isOfThisBoot(launch.process) || stateOf(launch.process) !== 'gone') return false;
  const recipe = recipeOf(launch);
  await untilReaped([launch.process]);
  const standing = standingFor(launch);
  if (standing !== null) {
    // The framework may have died between the start and the pid file.
    await settle(standing, recipe);
    return false;
  }
  const { identity, child, exited } = await startService(recipe, launch.key);
  if ((await settle(identity, recipe)) !== null) return true;
  child.ref();
  throw new Error(`${launch.node} did not start: ${describeExit(await exited)}`);
}

/** An undo without a recipe holds the whole command. */
const recipeOf = ({ recipe, command }: Launch): Recipe =>
  recipe === undefined
    ? { command: { ...command, environment: { ...inherited(), ...command.environment } } }
    : readRecipe(recipe);

/** Starts a service that belongs to no run: it outlives this process. @throws SpawnFailed */
export async function startService(recipe: Recipe, key: string): Promise<SpawnedProcess> {
  const environment = { ...recipe.command.environment, [keyVariable]: key };
  const command = wrappedCommand({ ...recipe, command: { ...recipe.command, environment } });
  const outputs = openOutputs(recipe);
  const ownUmask = recipe.umask === undefined ? undefined : process.umask(recipe.umask);
  const spawning = spawnProcess({
    ...command,
    inherits: false,
    tag: tagFor(keyVariable, key),
    stdio: ['ignore', ...outputs],
  });
  if (ownUmask !== undefined) process.umask(ownUmask);
  for (const output of outputs) closeSync(output);
  const spawned = await spawning;
  spawned.child.unref();
  try {
    if (recipe.nice !== undefined) setPriority(spawned.identity.pid, recipe.nice);
  } catch {
    // Only root may raise a priority.
  }
  return { ...spawned, identity: treeOf(spawned.identity, key) };
}

/** Waits for the main process of a restarted service, and brings its pid file up to date. Null when the service has exited. */
export async function settle(tree: ProcessIdentity, recipe: Recipe): Promise<ProcessIdentity | null> {
  const { port, pidFile, startsWithinMs = 0 } = recipe;
  const deadlineMs = performance.now() + startsWithinMs;
  for (let before = mainOf(tree, recipe); ;) {
    const listens = port === undefined || listenerAmong(tree, port) !== undefined;
    await sleep(settlesMs);
    const main = mainOf(tree, recipe);
    if (main === undefined && before === undefined) return null;
    if (main !== undefined && ((listens && main === before) || performance.now() > deadlineMs)) {
      if (pidFile !== undefined && readPidFile(pidFile.path) !== main) writePidFile(pidFile, main);
      return identityOf(main);
    }
    before = main;
  }
}

/** The process that the service names in its pid file, or else the oldest with the former program: a launcher may still be there. */
function mainOf(tree: ProcessIdentity, { pidFile, program = '' }: Recipe): number | undefined {
  const pids = membersOf(tree).map(({ pid }) => pid);
  const written = pidFile === undefined ? undefined : readPidFile(pidFile.path);
  return (
    pids.find((pid) => pid === written) ?? pids.find((pid) => processTable.namesOf(pid).includes(program)) ?? pids[0]
  );
}
