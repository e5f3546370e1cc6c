import { spawn } from 'node:child_process';
import { describeExit, inherited } from '../processes/spawned-process.ts';

export interface ProgramOptions {
  /** For its standard input. */
  readonly input?: string | undefined;
  /** Default: 30 s. */
  readonly withinMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Its whole environment. Default: the few variables that every program may expect. */
  readonly variables?: NodeJS.ProcessEnv;
  readonly directory?: string;
  /** More output is a failure, since a part could pass for the whole. Default: 256 MiB. */
  readonly mostBytes?: number;
  /** For a user's program, which may leave a daemon behind that keeps its error output open. */
  readonly ignoresErrors?: boolean;
}

export interface ProgramOutput {
  readonly output: string;
  /** The end of its error output. */
  readonly errors: string;
}

type Failure =
  | { readonly kind: 'not-started'; readonly code: string }
  | { readonly kind: 'timeout' | 'overflow' }
  | { readonly kind: 'exit'; readonly exitCode: number | null; readonly signal: NodeJS.Signals | null };

/** The message quotes neither arguments nor output: both may hold secrets. */
export class ProgramFailed extends Error implements ProgramOutput {
  override readonly name = 'ProgramFailed';
  readonly failure: Failure;
  readonly output: string;
  readonly errors: string;

  constructor(failure: Failure, { output, errors }: ProgramOutput) {
    super(describe(failure));
    this.failure = failure;
    this.output = output;
    this.errors = errors;
  }

  get isMissing(): boolean {
    return this.failure.kind === 'not-started' && this.failure.code === 'ENOENT';
  }
}

function describe(failure: Failure): string {
  if (failure.kind === 'not-started') return `it cannot be started: ${failure.code}`;
  if (failure.kind === 'exit') return describeExit(failure);
  return failure.kind === 'timeout' ? 'it did not end in time' : 'it wrote too much output';
}

const MOST_ERROR_CHARACTERS = 65_536;

/**
 * Runs a program to its end, without a shell. It has a process group of its own: Ctrl-C does not reach it, and a timeout or an
 * abort kills its children too. Its pipes break when this process dies, so an undo needs `startProgram`.
 * @throws ProgramFailed, or the signal's reason
 */
export async function runProgram(
  [executable = '', ...words]: readonly string[],
  options: ProgramOptions = {},
): Promise<ProgramOutput> {
  const { input = '', withinMs = 30_000, signal, variables = inherited(), mostBytes = 256 * 2 ** 20 } = options;
  signal?.throwIfAborted();
  const chunks: Buffer[] = [];
  let [bytes, errors] = [0, ''];

  const failure = await new Promise<Failure | null>((resolve) => {
    const child = spawn(executable, words, {
      cwd: options.directory,
      env: variables,
      detached: true,
      stdio: ['pipe', 'pipe', options.ignoresErrors ? 'ignore' : 'pipe'],
    });
    child.on('error', ({ code, message }: NodeJS.ErrnoException) => resolve(notStarted(code ?? message)));
    if (child.pid === undefined) return;

    let cutShort: Failure | undefined;
    function end(kind: 'timeout' | 'overflow'): void {
      cutShort ??= { kind };
      // A descendant that has left the group may hold the pipes open.
      for (const stream of child.stdio) stream?.destroy();
      try {
        process.kill(-child.pid!, 'SIGKILL');
      } catch {
        // The group is gone, or belongs to another user and will not end.
        resolve(cutShort);
      }
    }
    const giveUp = (): void => end('timeout');
    const timer = setTimeout(giveUp, withinMs);
    signal?.addEventListener('abort', giveUp);

    // A program that does not read its input closes the pipe.
    child.stdin!.on('error', () => undefined).end(input);
    child.stdout!.on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes > mostBytes) end('overflow');
      else chunks.push(chunk);
    });
    child.stderr?.setEncoding('utf8').on('data', (text) => {
      errors = `${errors}${text}`.slice(-MOST_ERROR_CHARACTERS);
    });
    child.once('close', (exitCode, killedBy) => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', giveUp);
      resolve(cutShort ?? (exitCode === 0 ? null : { kind: 'exit', exitCode, signal: killedBy }));
    });
    // Node.js throws some errors of a start, and their messages may quote an argument.
  }).catch(({ code = 'EINVAL' }: NodeJS.ErrnoException) => notStarted(code));

  signal?.throwIfAborted();
  const said = { output: Buffer.concat(chunks).toString(), errors };
  if (failure !== null) throw new ProgramFailed(failure, said);
  return said;
}

const notStarted = (code: string): Failure => ({ kind: 'not-started', code });
