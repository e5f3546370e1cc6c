import { spawnSync } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { tried } from '../child/unless.ts';
import { stateOf } from '../processes/identity.ts';
import { type Halting, mayUse, type Reach } from './halting.ts';
import { ownUid } from './kill-switch.ts';
import { findPresent, keyOf, type Presence } from './presence.ts';
import { readRunRecords, recordsFolderOf } from './run-records.ts';

/** The state of a run after a halt. `leftovers`: its process has ended, and its faults or nodes have not. */
export interface HaltedRun {
  readonly pid: number;
  readonly uid: number;
  readonly state: string;
  readonly outcome: 'stopped' | 'running' | 'leftovers';
}

const POLL_MS = 200;
/** The time that the watchdog of a dead run gets. */
const WATCHDOG_MS = 10_000;

/** Waits until the runs that a halt has found are over and their faults are gone, or the time is up. */
export async function untilStopped(
  { present }: Halting,
  reach: Reach,
  withinMs: number,
): Promise<readonly HaltedRun[]> {
  const isReached = ({ state }: Presence) => reach.isWide || isSameFolder(state, reach.state);
  const found = [...present.filter((one) => one.role === 'run' && isReached(one)), ...recordedRuns(reach)];
  const runs = [...new Map(found.map((run) => [keyOf(run), run])).values()];
  const startMs = performance.now();
  for (let lastRunningMs = startMs; runs.length > 0; await sleep(POLL_MS)) {
    const active = new Set(findPresent().present.map(keyOf));
    const states = runs.map((run): HaltedRun => {
      const isOver = !active.has(keyOf(run)) && !hasRecords(run);
      const outcome = isOver ? 'stopped' : stateOf(run.process) === 'gone' ? 'leftovers' : 'running';
      return { pid: run.process.pid, uid: run.uid, state: run.state, outcome };
    });
    const nowMs = performance.now();
    if (states.some(({ outcome }) => outcome === 'running')) lastRunningMs = nowMs;
    const isLate = nowMs - startMs >= withinMs || nowMs - lastRunningMs >= WATCHDOG_MS;
    if (isLate || states.every(({ outcome }) => outcome === 'stopped')) return states;
  }
  return [];
}

/** The records of the caller's own state directory tell of runs on any system, also without /proc. */
function recordedRuns(reach: Reach): readonly Presence[] {
  const owner = { role: 'run', uid: ownUid(), gid: process.getegid?.() ?? -1, state: reach.state } as const;
  const records = mayUse(reach.state, reach) ? readRunRecords(reach.state) : [];
  return records.flatMap(({ record }) => (record === null ? [] : [{ ...owner, process: record.framework }]));
}

/** A record stays until its faults are verified gone. A process of the run's own account lists them, so root follows no path of a user. */
function hasRecords({ process: { pid }, uid, gid, state }: Presence): boolean {
  try {
    const { stdout, error } = spawnSync('ls', ['--', recordsFolderOf(state)], {
      ...(uid === ownUid() ? {} : { uid, gid }),
      cwd: '/',
      env: { PATH: '/usr/bin:/bin:/run/current-system/sw/bin' },
      encoding: 'utf8',
      timeout: 2_000,
      killSignal: 'SIGKILL',
    });
    return error !== undefined || new RegExp(`-${pid}-\\d+\\.json$`, 'm').test(stdout);
  } catch {
    // One run with a path or a uid that no process can take must not cost the list of the others.
    return true;
  }
}

const isSameFolder = (one: string, other: string): boolean => one === other || one === tried(() => realpathSync(other));
