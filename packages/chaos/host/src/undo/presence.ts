// How `halt` finds runs: each holds a file in its state directory open, and /proc shows that to its own account and to root.
// No folder is shared between accounts, so none can be planted, and the entry of a killed process goes with it.
import { closeSync, constants, mkdirSync, openSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { KillSwitch, ProcessIdentity } from '@qflow/core';
import { identityOf, identityText } from '../processes/identity.ts';
import { markedProcesses } from '../processes/marked-processes.ts';
import { partsOf } from '../processes/marks.ts';
import { openPathsOf } from '../processes/open-paths.ts';
import { fileLever, ownUid } from './kill-switch.ts';

type Role = 'run' | 'server';

/** A run or a server on this machine. `state` is its own claim, while `uid` and `gid` come from the kernel. */
export interface Presence {
  readonly role: Role;
  readonly process: ProcessIdentity;
  readonly uid: number;
  readonly gid: number;
  readonly state: string;
}

const heldFile = /^(\/.*)\/\.qflow-chaos-(run|server)(?: \(deleted\))?$/s;

/** Shows this process to `halt` until the returned function is called. */
export function announce(state: string, role: Role): () => void {
  try {
    mkdirSync(state, { recursive: true, mode: 0o700 });
    const { O_CREAT, O_NOFOLLOW, O_NONBLOCK } = constants;
    const path = join(state, `.qflow-chaos-${role}`);
    const open = [openSync(path, O_CREAT | O_NOFOLLOW | O_NONBLOCK, 0o600)];
    // /proc names a deleted file too.
    rmSync(path, { force: true });
    return () => {
      for (const file of open.splice(0)) closeSync(file);
    };
  } catch {
    // Without a state directory only simulations start, and they still obey a halt.
    return () => undefined;
  }
}

/** The kill switch as a run uses it: `halt` lists the run, and waits for it, for as long as it watches. */
export function killSwitchOfRun(state: string): KillSwitch {
  const killSwitch = fileLever(state);
  return {
    ...killSwitch,
    watch(onHalt) {
      // This order leaves no gap: either `halt` finds the run, or the run finds the halt.
      const withdraw = announce(state, 'run');
      const unwatch = killSwitch.watch(onHalt);
      return () => {
        unwatch();
        withdraw();
      };
    },
  };
}

/** The runs and servers of this account, or for root of all. `isComplete` is false where the system hides processes. */
export function findPresent(): { readonly present: readonly Presence[]; readonly isComplete: boolean } {
  if (ownerOf(process.pid) === null) return { present: [], isComplete: false };
  let isComplete = true;
  const announced = readdirSync('/proc').flatMap((name) => {
    const owner = /^\d+$/.test(name) ? ownerOf(Number(name)) : null;
    if (owner === null || (ownUid() !== 0 && owner.uid !== ownUid())) return [];
    const files = openPathsOf(Number(name));
    // A user's setuid programs and agents hide their files too, and are no runs.
    if (files === null && ownUid() === 0 && owner.uid !== 0) isComplete = false;
    return (files ?? []).flatMap((file): Presence[] => {
      const [, state, role] = heldFile.exec(file) ?? [];
      const process = state === undefined ? null : identityOf(Number(name));
      return process === null ? [] : [{ role: role as Role, process, ...owner, state: state! }];
    });
  });
  // The nodes of a run stand for it too: it may have been killed, or be of a version that holds no file.
  const marked = markedProcesses().flatMap(({ mark, process, framework }): Presence[] => {
    // A node's variables are its own claim, so they speak only for the node's account.
    const [{ state }, owner] = [partsOf(mark), ownerOf(process.pid)];
    return state === null || framework === null || owner === null
      ? []
      : [{ role: 'run', process: framework, ...owner, state }];
  });
  return { present: [...marked, ...announced], isComplete };
}

export const keyOf = ({ role, process }: Presence): string => `${role} ${identityText(process)}`;

/** The real ids. The owner of /proc/PID would not do: any process can make that root. */
function ownerOf(pid: number): { readonly uid: number; readonly gid: number } | null {
  try {
    const [, uid, gid] = /^Uid:\s+(\d+).*\nGid:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
    return uid === undefined ? null : { uid: Number(uid), gid: Number(gid) };
  } catch {
    return null;
  }
}
