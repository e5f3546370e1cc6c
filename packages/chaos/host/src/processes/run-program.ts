import { text } from 'node:stream/consumers';
import { SpawnFailed, spawnProcess } from './spawned-process.ts';

export interface ProgramRun {
  /** For its standard input. */
  readonly input?: string;
  /** Ends it, with every process that it started and that stays in its session. */
  readonly signal: AbortSignal;
}

/**
 * Runs a program of the user's to its end, without a shell, and resolves with what it wrote to its standard output.
 * @throws Error when it cannot be started, ends with another code than 0, or is ended; never with its arguments
 */
export async function runProgram(
  [executable, ...words]: readonly [string, ...string[]],
  run: ProgramRun,
): Promise<string> {
  const { child, exited } = await spawnProcess({
    executable,
    arguments: words,
    environment: {},
    stdio: ['pipe', 'pipe', 'ignore'],
  }).catch((failure: Error) => {
    throw new Error(failure instanceof SpawnFailed ? `it cannot be started: ${failure.code}` : 'it cannot be started');
  });
  const end = (): void => {
    try {
      // Spawned in a session of its own: the group is its and its children's.
      process.kill(-child.pid!, 'SIGKILL');
    } catch {
      // Gone already.
    }
  };
  run.signal.addEventListener('abort', end, { once: true });
  // One that does not read what it is told closes the pipe.
  child.stdin?.on('error', () => undefined);
  child.stdin?.end(run.input ?? '');
  try {
    const [output, { exitCode, signal }] = await Promise.all([text(child.stdout!), exited]);
    if (run.signal.aborted) {
      throw new Error('it did not end in time');
    }
    if (exitCode !== 0) {
      throw new Error(`it ended with ${signal ?? `exit code ${exitCode}`}`);
    }
    return output;
  } finally {
    run.signal.removeEventListener('abort', end);
  }
}
