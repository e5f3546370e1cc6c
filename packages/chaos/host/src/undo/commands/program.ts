import { randomUUID } from 'node:crypto';
import { closeSync, fstatSync, openSync, readSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Command, ProcessIdentity, ProgramExit } from '@qflow/core';
import { endOfOutput } from '../../processes/last-words.ts';
import { LogFile } from '../../processes/log-file.ts';
import { signalSoon } from '../../processes/signals.ts';
import { type ProcessExit, type SpawnRequest, spawnProcess } from '../../processes/spawned-process.ts';
import { credentialsIn } from '../../secrets/credentials.ts';
import { type MaskLog, maskOf } from '../../secrets/mask.ts';

export interface RunningProgram {
  /** With its process group. Null when it did not start. */
  readonly identity: ProcessIdentity | null;
  /** Never rejects. */
  readonly exited: Promise<ProgramExit>;
}

interface OutputOptions {
  readonly withStdout?: boolean;
  readonly logFile?: string;
  readonly maskLog?: MaskLog | undefined;
}

const TAIL_BYTES = 8_192;

/** @param labels by which the program's processes are found and ended */
export async function startProgram(
  program: Command,
  labels: Pick<SpawnRequest, 'mark' | 'tag'> = {},
  { withStdout, logFile, maskLog }: OutputOptions = {},
): Promise<RunningProgram> {
  const { executable, arguments: words = [], environment = {}, directory } = program;
  const log = logFile === undefined ? undefined : new LogFile(logFile, maskLog);
  const stderr = log?.descriptor ?? anonymousFile();
  try {
    const { identity, exited } = await spawnProcess({
      executable,
      arguments: words,
      environment,
      ...(directory === undefined ? {} : { directory }),
      ...labels,
      stdio: ['ignore', withStdout ? (stderr ?? 'ignore') : 'ignore', stderr ?? 'ignore'],
    });
    return {
      identity: { ...identity, reach: 'group' },
      exited: exited.then((exit) => exitOf(exit, endOfOutput(masked(closeAndTail(stderr, log), program)))),
    };
  } catch (error) {
    closeAndTail(stderr, log);
    const summary = `could not start ${executable} (${(error as NodeJS.ErrnoException).code})`;
    return { identity: null, exited: Promise.resolve({ code: null, summary }) };
  }
}

/** Waits for the program, and kills it after the timeout. With `stop`, its children do not outlive it either. */
export async function exitWithin(
  { identity, exited }: RunningProgram,
  timeoutMs: number,
  stop?: AbortSignal,
): Promise<ProgramExit> {
  const kill = () => identity !== null && signalSoon(identity, 'SIGKILL');
  stop?.addEventListener('abort', kill);
  if (stop?.aborted) await kill();
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<null>((resolve) => {
    timer = setTimeout(resolve, timeoutMs, null);
  });
  const exit = await Promise.race([exited, late]);
  clearTimeout(timer);
  stop?.removeEventListener('abort', kill);
  if (exit === null || stop !== undefined) await kill();
  return exit ?? { code: null, summary: `timed out after ${timeoutMs} ms` };
}

function exitOf({ exitCode, signal: killedBy }: ProcessExit, stderr: string): ProgramExit {
  const how = killedBy === null ? `exited with code ${exitCode}` : `was killed by ${killedBy}`;
  // Shells, env and sudo report a program that is missing or not executable with these two codes.
  const code = exitCode === 126 || exitCode === 127 ? null : exitCode;
  return { code, summary: stderr === '' ? how : `${how}: ${JSON.stringify(stderr)}` };
}

/** Programs quote their input in errors. The watchdog and `recover` have no run whose mask would cover that. */
const masked = (text: string, { arguments: words = [], environment = {} }: Command): string =>
  maskOf(credentialsIn({ words, env: environment })).text(text);

/** A pipe would break when this process dies, and kill an undo halfway. Null on a full disk: the undo has to run there too. */
function anonymousFile(): number | null {
  const path = join(tmpdir(), `qflow-chaos-${randomUUID()}`);
  try {
    const file = openSync(path, 'ax+', 0o600);
    rmSync(path);
    return file;
  } catch {
    return null;
  }
}

function closeAndTail(file: number | null, log: LogFile | undefined): string {
  if (file === null) return '';
  const tail = Buffer.alloc(TAIL_BYTES);
  const length = readSync(file, tail, 0, TAIL_BYTES, Math.max(0, fstatSync(file).size - TAIL_BYTES));
  if (log === undefined) closeSync(file);
  else log.close();
  return tail.toString('utf8', 0, length);
}
