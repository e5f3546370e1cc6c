import type { Lift, ProcessIdentity, Undo } from '@qflow/core';
import { restoreMemory } from '../machine/memory-limit.ts';
import { restoreOpenFiles } from '../machine/open-files.ts';
import { type Launch, launchAgain } from '../processes/launch.ts';
import { resume, signalSoon, untilState } from '../processes/signals.ts';
import { liftFromFile } from './harm-file.ts';
import { isIdentity } from './run-records.ts';

/** The undos that any process on this machine can carry out: what they name outlives whoever did the harm. */
export type ProcessUndo =
  | Extract<Undo, { readonly undo: 'processes.resume' | 'processes.end' }>
  | Launch
  | (Lift & { readonly process: ProcessIdentity });

/**
 * The process undo in a value from a journal; null when it is none. Checked by hand: the watchdog has to be
 * small and quick, and loads no library.
 */
export function processUndoIn(value: unknown): ProcessUndo | null {
  const { undo, process, on, harm, file, descriptors, dataBytes } = (value ?? {}) as Readonly<Record<string, unknown>>;
  if (!isIdentity(process)) {
    return null;
  }
  if (undo === 'processes.resume' || undo === 'processes.end') {
    return { undo, process };
  }
  if (undo === 'processes.launch') {
    return isSoundLaunch(value as Partial<Launch>) ? (value as Launch) : null;
  }
  if (undo !== 'lift') {
    return null;
  }
  const lift = { undo, on: String(on), process, ...(typeof harm === 'string' ? { harm } : {}) } as const;
  if (typeof file === 'string') {
    return { ...lift, file };
  }
  if (dataBytes === null || isLimit(dataBytes)) {
    return { ...lift, dataBytes };
  }
  return isLimit(descriptors) ? { ...lift, descriptors } : null;
}

const isLimit = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) > 0;

/** Whether it can be carried out, whoever wrote it down. */
function isSoundLaunch({ node, key, recipe = '', command }: Partial<Launch>): boolean {
  const { executable, arguments: words, environment, directory } = command ?? {};
  const strings = [node, key, recipe, executable, directory, ...(Array.isArray(words) ? words : [null])];
  const variables = typeof environment === 'object' && environment !== null ? Object.values(environment) : [null];
  return [...strings, ...variables].every((one) => typeof one === 'string');
}

const withinMs = 5_000;

/**
 * Undoes and verifies; false when there was nothing to do. Idempotent; never touches a process that took over the pid.
 * @throws ProcessStuck
 */
export async function undoProcess(wanted: Undo): Promise<boolean> {
  const found = processUndoIn(wanted);
  switch (found?.undo) {
    case 'processes.launch':
      return launchAgain(found);
    case 'processes.resume':
      return resume(found.process, withinMs);
    case 'processes.end':
      // SIGKILL ends a stopped process as it stands; waking it first would let it act once more.
      return end(found.process);
    case 'lift':
      if (found.file !== undefined) {
        return liftFromFile(found.file, found.harm);
      }
      return found.dataBytes === undefined
        ? restoreOpenFiles(found.process, found.descriptors!)
        : restoreMemory(found.process, found.dataBytes);
    default:
      return false;
  }
}

async function end(process: ProcessIdentity): Promise<boolean> {
  const sent = await signalSoon(process, 'SIGKILL');
  if (sent) {
    await untilState(process, ['gone'], withinMs);
  }
  return sent;
}
