import * as z from 'zod';
import { processIdentitySchema } from './process-identity.ts';

export const DEFAULT_COMMAND_TIMEOUT_MS = 10_000;
export const MAX_COMMAND_TIMEOUT_MS = 60_000;

const programSchema = z.strictObject({
  executable: z.string().min(1),
  arguments: z.array(z.string()).readonly().optional(),
  /** Default: the working directory of the run. */
  directory: z.string().optional(),
  /** Added to PATH, HOME, TMPDIR and LANG of the run. No other variable is inherited. */
  environment: z.record(z.string(), z.string()).readonly().optional(),
});

export const commandUndoSchema = z
  .strictObject({
    undo: z.literal('command'),
    /** The fault and its victim, for messages. Those never show arguments, which may hold secrets. */
    fault: z.string().optional(),
    on: z.string().optional(),
    /** Removes the fault. It may run twice, and it may run although the fault was never injected. */
    run: programSchema.optional(),
    /** Exits with 0 while the fault is in effect, and with 1 once it is gone. Absent: the exit code of `run` decides. */
    verify: programSchema.optional(),
    /** For each of the two programs. */
    timeoutMs: z.number().positive().max(MAX_COMMAND_TIMEOUT_MS).optional(),
    /** The process whose pid the programs name. They do not run once another process has that pid. */
    process: processIdentitySchema.optional(),
  })
  .refine(({ run, verify }) => run !== undefined || verify !== undefined, 'needs a program to run');

/** A program with its arguments. No shell reads them. */
export type Command = z.infer<typeof programSchema>;

/** The undo for any effect that outlives the cluster's processes. It stays open until it is verified. */
export type CommandUndo = z.infer<typeof commandUndoSchema>;

export interface ProgramExit {
  /** Null when the program gave no answer: it did not start, timed out or was killed. */
  readonly code: number | null;
  /** Completes a sentence about the program: `exited with code 2: "no such file"`. */
  readonly summary: string;
}

export interface StartedProgram {
  /** `stopped` once its undo has begun, unless it had failed before. */
  status(): 'running' | 'stopped' | ProgramExit;
}

/** Runs programs on the machine of the run, whatever the environment of the cluster. */
export interface CommandControl {
  /** Runs a program that needs no undo, to its end or until `signal`. The summary quotes its stderr, and on request its stdout. */
  query(
    program: Command,
    timeoutMs: number,
    options?: { readonly withStdout?: boolean; readonly signal?: AbortSignal; readonly logFile?: string },
  ): Promise<ProgramExit>;
  /** Starts a program that injects a fault. `undo` stops it first. @throws Error unless `undo` is registered and open */
  start(program: Command, undo: CommandUndo): Promise<StartedProgram>;
}

/** The port behind command undos. It has a journal of its own, outside the results, and a watchdog. */
export interface CommandHost extends CommandControl {
  /** Resolves once the undo is durable and watched. */
  register(undo: CommandUndo, notAfterMs: number): Promise<void>;
  /** Takes the very object that was registered. Idempotent and bounded. @throws Error unless the removal is verified */
  undo(undo: CommandUndo): Promise<void>;
  /** Why no watchdog would run the undos, or null. */
  unwatched(): string | null;
}
