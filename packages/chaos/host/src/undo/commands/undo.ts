import { setTimeout as sleep } from 'node:timers/promises';
import type { Command, CommandUndo, ProcessIdentity, ProgramExit } from '@qflow/core';
import { identityOf, membersOf } from '../../processes/identity.ts';
import { processesOwnedBy } from '../../processes/marked-processes.ts';
import { signal, untilState } from '../../processes/signals.ts';
import { noteIn, processesOfEntry } from '../journal-lines.ts';
import { exitWithin, startProgram } from './program.ts';

/** A command undo in its journal. The run, the watchdog and `recover` all carry it out by this file. */
export interface CommandEntry {
  readonly journal: string;
  readonly id: number;
  readonly undo: CommandUndo & { readonly timeoutMs: number };
}

/** Finds the processes of an inject command that left its group, or that started just before the run was killed. */
export const OWNER_VARIABLE = 'QFLOW_CHAOS_FAULT';
export const ownerOf = ({ journal, id }: CommandEntry): string => Buffer.from(`${journal}#${id}`).toString('base64url');

const POLL_MS = 100;
const GRACE_MS = 5_000;
/** After a failed undo, only stopped processes may still vanish: `pgrep` finds them until they are reaped. */
const REAPED_WITHIN_MS = 1_000;

/** Checked by hand: the watchdog loads no library. */
export function isCommandUndo(value: object): value is CommandEntry['undo'] {
  const { undo, run, verify, timeoutMs } = value as Partial<CommandUndo>;
  const programs = [run, verify].filter((program) => program !== undefined);
  const arePrograms = programs.length > 0 && programs.every((program) => typeof program?.executable === 'string');
  return undo === 'command' && typeof timeoutMs === 'number' && arePrograms;
}

/**
 * Runs the undos in the given order, then verifies them: several may share one `verify`. Journals each outcome.
 * Resolves with the reason for each one that stays open, and null for the others. Never rejects.
 */
export async function undoCommands(entries: readonly CommandEntry[]): Promise<readonly (string | null)[]> {
  const runs: Promise<ProgramExit | null>[] = [];
  for (const entry of entries) {
    runs.push(runUndo(entry));
    await Promise.allSettled(runs);
  }
  return Promise.all(
    entries.map(async (entry, index) => {
      const { journal, id } = entry;
      const reason = await runs[index]!.then((ran) => whyNotGone(entry, ran)).catch((error: Error) => error.message);
      noteIn(journal, reason === null ? { entry: 'undone', id } : { entry: 'failed', id, reason });
      return reason;
    }),
  );
}

async function runUndo(entry: CommandEntry): Promise<ProgramExit | null> {
  const { run, process, timeoutMs } = entry.undo;
  // First, or an inject command that is still at work would bring the fault back. SIGTERM lets a tool clean up.
  await stopProcesses(entry, 'SIGTERM', Math.min(timeoutMs, GRACE_MS));
  await stopProcesses(entry, 'SIGKILL', GRACE_MS);
  if (process !== undefined && isReused(process)) {
    throw new Error(`the undo was not run, because pid ${process.pid} belongs to another process by now`);
  }
  return run === undefined ? null : execute(entry, run);
}

async function whyNotGone(entry: CommandEntry, ran: ProgramExit | null): Promise<string | null> {
  const { verify, timeoutMs } = entry.undo;
  const failure = ran === null || ran.code === 0 ? null : `undo ${ran.summary}`;
  const [survivor] = processesOf(entry);
  if (survivor !== undefined) return failure ?? `process ${survivor.pid} of the fault cannot be stopped`;
  if (verify === undefined) return failure;

  const deadline = performance.now() + (failure === null ? timeoutMs : REAPED_WITHIN_MS);
  for (;;) {
    const { code, summary } = await execute(entry, verify);
    if (code === null) return failure ?? `verify ${summary}`;
    // `rm` and `pkill` fail when the fault is gone already. Only a plain "no" of `verify` outweighs a failed undo.
    if (code !== 0) return code === 1 && ran?.code !== null ? null : failure;
    if (performance.now() >= deadline) return failure ?? `verify still finds the fault ${timeoutMs} ms after the undo`;
    await sleep(POLL_MS);
  }
}

/** Journalled without its group: a successor stops a program that hangs, and spares a service that an undo started. */
async function execute({ journal, id, undo }: CommandEntry, program: Command): Promise<ProgramExit> {
  const running = await startProgram(program);
  if (running.identity !== null) {
    noteIn(journal, { entry: 'started', id, process: { ...running.identity, reach: 'descendants' } });
  }
  return exitWithin(running, undo.timeoutMs);
}

/** Each process once: many tools skip their clean-up at a second SIGTERM. */
function processesOf(entry: CommandEntry): readonly ProcessIdentity[] {
  const started = processesOfEntry(entry.journal, entry.id);
  const all = [
    ...started.flatMap((process) => membersOf(process)),
    ...processesOwnedBy(ownerOf(entry), OWNER_VARIABLE),
  ];
  return [...new Set(all.map(({ pid }) => pid))].flatMap((pid) => identityOf(pid) ?? []);
}

/** A process of another user (sudo) refuses the signal. The undo command may still end it. */
async function stopProcesses(entry: CommandEntry, name: 'SIGTERM' | 'SIGKILL', withinMs: number): Promise<void> {
  await Promise.allSettled(
    processesOf(entry).map(async (process) => {
      signal(name === 'SIGKILL' ? { ...process, reach: 'descendants' } : process, name);
      await untilState(process, ['gone'], withinMs);
    }),
  );
}

function isReused({ pid, startTime, bootId }: ProcessIdentity): boolean {
  const now = identityOf(pid);
  return now !== null && (now.startTime !== startTime || now.bootId !== bootId);
}
