import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import type { ProcessIdentity } from '@qflow/core';
import { membersOf, stateOf } from '../../processes/identity.ts';
import { ProcessStuck, signal, signalKnown } from '../../processes/signals.ts';
import { spawnProcess } from '../../processes/spawned-process.ts';
import { procFiles } from '../others-load.ts';
import { threadsOf, unlessGone } from '../threads.ts';
import { isInsideJump, readOffset, tryWrite, writeOffset } from './vdso.ts';

const STOP_WITHIN_MS = 3_000;
const HOUR_MS = 3_600_000;

/**
 * Sets the wall clock of a process and its descendants off by `aheadMs`; 0 corrects it. A fork inherits the offset, and `exec` ends it.
 * Synchronous, so that no pause or resume of another fault falls between the stop and the patch.
 */
export function setWallClock(tree: ProcessIdentity, aheadMs: number): void {
  const wasPaused = stateOf(tree) === 'paused';
  const deadline = performance.now() + STOP_WITHIN_MS;
  const wait = (): void => {
    if (performance.now() > deadline) throw new ProcessStuck(tree, 'stopped', STOP_WITHIN_MS);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
  };
  for (; ; wait()) {
    try {
      signal(tree, 'SIGSTOP');
      const pids = membersOf(tree).map(({ pid }) => pid);
      while (pids.flatMap(threadsOf).some(mayRun)) wait();
      if (pids.some(standsInsideJump)) continue;
      for (const pid of pids) unlessGone(() => writeOffset(pid, aheadMs));
      return;
    } finally {
      if (!wasPaused) signalKnown(tree, 'SIGCONT');
    }
  }
}

/** The offset of each process of a tree, as read back from it. */
export const wallClockOffsets = (
  tree: ProcessIdentity,
): readonly { readonly pid: number; readonly aheadMs: number }[] =>
  membersOf(tree).flatMap(({ pid }) => unlessGone(() => ({ pid, aheadMs: readOffset(pid) })));

/** The offset in milliseconds of the first process that has one. */
export const wallClockOffset = (tree: ProcessIdentity): number =>
  wallClockOffsets(tree).find(({ aheadMs }) => aheadMs !== 0)?.aheadMs ?? 0;

/** A thread in uninterruptible sleep (D) takes the pending stop before it runs any code. */
const mayRun = (thread: string): boolean =>
  unlessGone(() => /^State:\s+[RS]/m.test(readFileSync(`${thread}/status`, 'latin1'))).includes(true);

/** The last word of `syscall` is the program counter. */
const standsInsideJump = (pid: number): boolean =>
  threadsOf(pid)
    .flatMap((thread) => unlessGone(() => Number(readFileSync(`${thread}/syscall`, 'latin1').split(' ').at(-1))))
    .some((address) => unlessGone(() => isInsideJump(pid, address)).includes(true));

/** Why no clock can jump on this machine, or null. Starts no process. */
export function whyNoClockJumps(): string | null {
  if (process.platform !== 'linux' || process.arch !== 'x64') return 'clock jumps need Linux on x86-64';
  const scope = Number(procFiles('sys/kernel/yama/ptrace_scope'));
  if (scope > (process.getuid?.() === 0 ? 2 : 1)) return `kernel.yama.ptrace_scope is ${scope}, and must be 0 or 1`;
  try {
    tryWrite();
    return null;
  } catch (error) {
    return `the vDSO cannot be patched: ${(error as Error).message}`;
  }
}

/** The same, by a jump in a throw-away process. */
export async function tryClockJump(): Promise<string | null> {
  const why = whyNoClockJumps();
  if (why !== null) return why;
  const { identity, child, exited } = await spawnProcess({
    executable: process.execPath,
    arguments: ['-e', "console.error(); process.stdin.resume().on('end', () => console.log(String(Date.now())))"],
    environment: {},
    stdio: 'pipe',
  });
  try {
    await Promise.race([once(child.stderr!, 'data'), exited]);
    setWallClock(identity, HOUR_MS);
    child.stdin!.end();
    const aheadMs = Number(await text(child.stdout!)) - Date.now();
    return aheadMs > HOUR_MS / 2 ? null : 'a patched process kept the right time';
  } catch (error) {
    return (error as Error).message;
  } finally {
    child.kill('SIGKILL');
  }
}
