// `halt` and `resume` of an account: the file of the kill switch, in each folder in which its runs look.
import { chmodSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import type { Halt } from '@qflow/core';
import { accountFolder, haltFileIn, haltIn, machineFolder, ownUid } from './kill-switch.ts';
import { isOwnFolder, makeOwnFolder } from './own-path.ts';
import { findPresent, type Presence } from './presence.ts';
import { stateDirectory } from './state-directory.ts';
import { removeWholeFile, writeWholeFile } from './whole-file.ts';

/** The places that a halt or a resume may change. */
export interface Reach {
  /** The caller's state directory. */
  readonly state: string;
  /** The folder that all runs of the account obey, and for root all runs. Null where there is none. */
  readonly account: string | null;
  /** False where the caller wants to leave runs of other state directories alone. */
  readonly isWide: boolean;
}

export function reachOf(environment: Readonly<Record<string, string | undefined>>): Reach {
  const isWide = environment.QFLOW_CHAOS_HALT_SCOPE !== 'state';
  return { state: stateDirectory(environment), account: isWide ? accountFolder() : null, isWide };
}

/** Root keeps out of folders that a user controls, such as the home that `sudo -E` hands it. */
export const mayUse = (folder: string, { isWide }: Reach): boolean =>
  !isWide || ownUid() !== 0 || isOwnFolder(folder, 0);

export interface Halting {
  /** Null if no folder could be written. */
  readonly halt: Halt | null;
  /** The folders that do not hold the halt, each with the cause. */
  readonly unwritten: ReadonlyMap<string, string>;
  readonly present: readonly Presence[];
  /** False where the system hides processes, so that `present` may lack some. */
  readonly isComplete: boolean;
}

/** Resolves once the halt is durable. A folder that is halted already keeps its first reason. */
export async function haltRuns(reason: string, reach: Reach): Promise<Halting> {
  const fresh: Halt = { at: new Date().toISOString(), reason };
  const held = new Map<string, Halt>();
  const unwritten = new Map<string, string>();

  async function write(folder: string, others: readonly string[] = []): Promise<void> {
    try {
      await writeHalt(folder, fresh, others, reach);
      held.set(folder, haltIn(folder) ?? fresh);
    } catch (thrown) {
      unwritten.set(folder, (thrown as NodeJS.ErrnoException).code ?? (thrown as Error).message);
    }
  }

  // The search for runs comes second, so that no process can delay the halt itself.
  const first = [...new Set([reach.account ?? reach.state, reach.state])];
  for (const folder of first) await write(folder);
  const { present, isComplete } = findPresent();

  // A process in a container may name any path.
  const isStateDirectory = (path: string) => basename(path) === 'qflow-chaos' && existsSync(path);
  const own = reach.isWide ? present.filter(({ uid, state }) => uid === ownUid() && isStateDirectory(state)) : [];
  const all = [...new Set([...first, ...own.map(({ state }) => state)])];
  if (all.length > 1) for (const folder of all) await write(folder, all);
  return { halt: [...held.values()][0] ?? null, unwritten, present, isComplete };
}

async function writeHalt(folder: string, fresh: Halt, others: readonly string[], reach: Reach): Promise<void> {
  // A missing folder in /tmp is safe only once root has made it.
  if (!mayUse(folder, reach) && !makeOwnFolder(folder, 0)) throw new Error('another account controls it');
  const isPublic = folder === machineFolder;
  if (isPublic) {
    mkdirSync(folder, { recursive: true });
    chmodSync(folder, 0o755);
  }
  // Each copy names the others, so that a resume from any of the folders lifts all.
  const folders = [...new Set([...foldersNamedIn(folder), ...others])];
  await writeWholeFile(haltFileIn(folder), { ...(haltIn(folder) ?? fresh), folders }, isPublic ? 0o644 : 0o600);
}

function foldersNamedIn(folder: string): readonly string[] {
  try {
    const { folders } = JSON.parse(readFileSync(haltFileIn(folder), 'utf8'));
    return folders.filter((one: unknown) => typeof one === 'string');
  } catch {
    return [];
  }
}

/** Lifts the halts of this account, and resolves with the first of them. */
export async function resumeRuns(reach: Reach): Promise<Halt | null> {
  const folders = new Set([reach.account ?? reach.state, reach.state]);
  if (reach.isWide) for (const { uid, state } of findPresent().present) if (uid === ownUid()) folders.add(state);
  let lifted: Halt | null = null;
  for (const folder of folders) {
    if (!mayUse(folder, reach) || !existsSync(haltFileIn(folder))) continue;
    if (reach.isWide) for (const other of foldersNamedIn(folder)) folders.add(other);
    lifted ??= haltIn(folder);
    await removeWholeFile(haltFileIn(folder));
  }
  return lifted;
}
