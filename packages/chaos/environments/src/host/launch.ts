import { setTimeout as sleep } from 'node:timers/promises';
import type { ProcessIdentity, Undo } from '@qflow/chaos-core';
import { isOfThisBoot, stateOf } from './identity.ts';
import { processesWith } from './marked-processes.ts';
import { spawnProcess } from './spawned-process.ts';

export type Launch = Extract<Undo, { readonly undo: 'processes.launch' }>;

/** Carried by a process that was started again in place of one that a run killed. */
const keyVariable = 'QFLOW_CHAOS_RESTORES';
const showsWithinMs = 2_000;

/** The process that stands for the node now: the one that was there, or the one that was started in its place; null when none lives. */
export function standingFor({ process, key }: Pick<Launch, 'process' | 'key'>): ProcessIdentity | null {
  return stateOf(process) !== 'gone' ? process : (processesWith(keyVariable, key)[0] ?? null);
}

/**
 * Starts the node again by its own command, unless a process stands for it. It belongs to no run: it outlives whoever
 * starts it, its output goes nowhere. False when there was nothing to do, as after a restart of the machine, which ends
 * processes by itself.
 * @throws SpawnFailed
 */
export async function launchAgain(launch: Launch): Promise<boolean> {
  const { process, key, command } = launch;
  if (!isOfThisBoot(process) || standingFor(launch) !== null) {
    return false;
  }
  const { child, identity } = await spawnProcess({
    executable: command.executable,
    arguments: command.arguments,
    environment: { ...command.environment, [keyVariable]: key },
    directory: command.directory,
    stdio: 'ignore',
  });
  child.unref();
  // Amid its `exec` a process shows no variables: whoever looked now would take it for gone, or start another.
  const deadline = performance.now() + showsWithinMs;
  while (standingFor(launch) === null && stateOf(identity) !== 'gone' && performance.now() < deadline) {
    await sleep(5);
  }
  return true;
}
