import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import {
  type Command,
  type CommandHost,
  type CommandUndo,
  DEFAULT_COMMAND_TIMEOUT_MS,
  type ProgramExit,
} from '@qflow/core';
import { findProgram } from '../../processes/find-program.ts';
import { tagFor } from '../../processes/tags.ts';
import type { MaskLog } from '../../secrets/mask.ts';
import { noteIn } from '../journal-lines.ts';
import { stateDirectory } from '../state-directory.ts';
import { type Guard, type GuardOptions, openGuard } from './guard.ts';
import { exitWithin, startProgram } from './program.ts';
import { type CommandEntry, OWNER_VARIABLE, ownerOf, undoCommands } from './undo.ts';

export interface HostCommands extends CommandHost {
  close(): Promise<void>;
}

interface Registration {
  readonly written: Promise<CommandEntry>;
  /** The undo waits for this, so that it finds the process. */
  starting?: Promise<unknown>;
  isRemoving: boolean;
}

type HostOptions = Omit<GuardOptions, 'state'> & Partial<GuardOptions> & { readonly maskLog?: MaskLog | undefined };

/** Runs the commands of one experiment on this machine. Starts and writes nothing before the first of them. */
export function hostCommands({ maskLog, ...options }: HostOptions): HostCommands {
  const registrations = new Map<CommandUndo, Registration>();
  let opening: Promise<Guard> | undefined;
  let guard: Guard | undefined;
  let isClosed = false;

  async function guarded(): Promise<Guard> {
    if (isClosed) throw new Error('the experiment is over');
    opening ??= openGuard({ ...options, state: resolve(options.state ?? stateDirectory()) });
    guard = await opening;
    return guard;
  }

  async function write(id: number, given: CommandUndo, notAfterMs: number): Promise<CommandEntry> {
    const { journal, lines, watchdog } = await guarded();
    const { run, verify, timeoutMs = DEFAULT_COMMAND_TIMEOUT_MS } = given;
    const undo = { ...given, timeoutMs, run: run && pinned(run), verify: verify && pinned(verify) };
    // The injection, the undo and its verification may each take the timeout.
    await lines.append({ entry: 'registered', id, undo, notAfterMs: notAfterMs + 3 * timeoutMs });
    const lost = watchdog.lost();
    if (lost === null) return { journal, id, undo };
    noteIn(journal, { entry: 'undone', id });
    throw new Error(lost);
  }

  async function inject(program: Command, registration: Registration) {
    const [{ mark, watchdog }, entry] = await Promise.all([guarded(), registration.written]);
    const lost = watchdog.lost();
    if (lost !== null) throw new Error(lost);
    const environment = { ...program.environment, [OWNER_VARIABLE]: ownerOf(entry) };
    const tag = tagFor(OWNER_VARIABLE, ownerOf(entry));
    const { identity, exited } = await startProgram({ ...program, environment }, { mark, tag });
    if (identity !== null) noteIn(entry.journal, { entry: 'started', id: entry.id, process: identity });
    let exit: ProgramExit | undefined;
    void exited.then((found) => {
      if (!registration.isRemoving) exit = found;
    });
    const hasFailed = (): boolean => exit !== undefined && exit.code !== 0;
    return { status: () => (registration.isRemoving && !hasFailed() ? 'stopped' : (exit ?? 'running')) } as const;
  }

  return {
    async register(undo, notAfterMs) {
      const written = write(registrations.size + 1, undo, notAfterMs);
      registrations.set(undo, { written, isRemoving: false });
      await written;
    },

    query: async (program, timeoutMs, options) =>
      exitWithin(
        await startProgram(program, { mark: (await guarded()).mark }, { ...options, maskLog }),
        timeoutMs,
        options?.signal,
      ),

    async start(program, undo) {
      const [, registration] = [...registrations].findLast(([known]) => isDeepStrictEqual(known, undo)) ?? [];
      if (registration?.isRemoving !== false) throw new Error('a command starts only while its undo is registered');
      const starting = inject(program, registration);
      registration.starting = Promise.allSettled([registration.starting, starting]);
      return starting;
    },

    async undo(undo) {
      const registration = registrations.get(undo);
      if (registration === undefined) throw new Error('this undo was never registered');
      const isRepeat = registration.isRemoving;
      registration.isRemoving = true;
      // A registration that failed was followed by no injection.
      const entry = await registration.written.catch(() => null);
      if (entry === null) return;
      await registration.starting;
      // A late injection may have followed the first undo, so the entry is open again.
      if (isRepeat) noteIn(entry.journal, { entry: 'registered', id: entry.id, undo: entry.undo });
      const [reason] = await undoCommands([entry]);
      if (reason !== null) throw new Error(reason);
    },

    unwatched: () => guard?.watchdog.lost() ?? null,

    async close() {
      isClosed = true;
      await (await opening?.catch(() => undefined))?.close();
    },
  };
}

/**
 * `recover` may run in another directory, and in a shell that lacks the run's virtual environment.
 * @throws Error when the program is missing, so that no fault is injected that it could not remove
 */
function pinned(program: Command): Command {
  const { PATH } = process.env;
  const environment = { ...(PATH === undefined ? {} : { PATH }), ...program.environment };
  const directory = resolve(program.directory ?? '.');
  if (!existsSync(directory)) throw new Error(`there is no directory ${directory} for its undo`);
  if (findProgram(program.executable, environment.PATH, directory) === undefined) {
    throw new Error(`there is no program "${program.executable}" for its undo`);
  }
  return { ...program, directory, environment };
}
