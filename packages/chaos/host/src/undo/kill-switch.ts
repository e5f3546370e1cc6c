import { existsSync, readFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import type { Halt, KillSwitch } from '@qflow/core';
import { isOwnFolder } from './own-path.ts';
import { stateDirectory } from './state-directory.ts';
import { removeWholeFile, writeWholeFile } from './whole-file.ts';

/** Asking the file system whether a file is there costs some 5 µs. */
const pollMs = 50;

/** Holds root's halt. The name is not `qflow-chaos`, which systemd's `StateDirectory=` would hand to a service account. */
export const machineFolder = '/var/lib/qflow-chaos-halt';

export const ownUid = (): number => process.geteuid?.() ?? -1;

/** Holds the halt of an account, whatever its variables say. Null for an account without a home of its own. */
export function accountFolder(): string | null {
  if (ownUid() === 0) return machineFolder;
  try {
    const folder = stateDirectory({ HOME: userInfo().homedir });
    return isOwnFolder(folder, ownUid()) ? folder : null;
  } catch {
    return null;
  }
}

export const haltFileIn = (folder: string): string => join(folder, 'halted.json');

/** The halt in one folder: on while the file is there, whatever it holds. */
export function haltIn(folder: string): Halt | null {
  const path = haltFileIn(folder);
  const unreadable = (why: string): Halt => ({ at: 'an unknown time', reason: `${path} cannot be read: ${why}` });
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return code === 'ENOENT' ? null : unreadable(message);
  }
  try {
    const { at, reason } = JSON.parse(text) as Partial<Halt>;
    return typeof at === 'string' && typeof reason === 'string' ? { at, reason } : unreadable('it is no halt');
  } catch {
    return unreadable('it is no JSON');
  }
}

/** A folder that this process cannot enter, or that another account could have written, halts nothing. */
const trustedHaltIn = (folder: string | null, uid: number): Halt | null =>
  folder !== null && existsSync(haltFileIn(folder)) && isOwnFolder(folder, uid) ? haltIn(folder) : null;

export const machineHalt = (): Halt | null => trustedHaltIn(machineFolder, 0);

/** The kill switch of one state directory. It is also on while `qflow-chaos halt` holds for this account or this machine. */
export function fileLever(state = stateDirectory()): KillSwitch {
  const path = haltFileIn(state);
  const account = accountFolder();
  const widerHalt = (): Halt | null => machineHalt() ?? trustedHaltIn(account, ownUid());

  return {
    halted: () => widerHalt() ?? haltIn(state),

    async halt(reason) {
      const already = haltIn(state);
      if (already !== null) {
        return already;
      }
      const halt: Halt = { at: new Date().toISOString(), reason };
      await writeWholeFile(path, halt);
      return halt;
    },

    async resume() {
      const lifted = haltIn(state);
      return (await removeWholeFile(path)) ? lifted : null;
    },

    watch(onHalt) {
      const look = (): void => {
        const halt = widerHalt() ?? (existsSync(path) ? haltIn(state) : null);
        if (halt !== null) {
          clearInterval(polling);
          onHalt(halt);
        }
      };
      const polling = setInterval(look, pollMs);
      polling.unref();
      look();
      return () => clearInterval(polling);
    },
  };
}
