import { fork } from 'node:child_process';
import type { Alert, ExperimentResult, Progress } from '@qflow/core';
import type { Io } from '@qflow/runner/terminal';
import type { Setup } from './setup.ts';

export interface RunJob {
  readonly kind: 'run';
  readonly config: string;
  readonly results: string;
  readonly id: string;
  readonly experiments: readonly string[];
  readonly by: string;
}

/** Work for a child process. Plugins, targets and checkers never load into the server, so they cannot block or bloat it. */
export type Job =
  | RunJob
  | { readonly kind: 'setup'; readonly config: string }
  | { readonly kind: 'alert'; readonly channels: Setup['alerts']; readonly alert: Alert };

export type RunProgress =
  Progress | ({ readonly kind: 'experiment-finished' } & Pick<ExperimentResult, 'id' | 'verdict' | 'reason'>);

export interface JobMessage {
  readonly setup?: Setup;
  readonly progress?: RunProgress;
}

export interface JobEnd {
  /** Null if the process was killed, or did not start. */
  readonly exitCode: number | null;
  /** One line that explains an exit without a result. */
  readonly error: string;
}

export interface StartedJob {
  /** Never rejects. */
  readonly ended: Promise<JobEnd>;
  /** Makes a run remove its faults and end. */
  abort(): void;
}

export type StartJob = (job: Job, onMessage?: (message: JobMessage) => void) => StartedJob;

/** The same file from the sources, the build and the package. */
const program = new URL('../../dist/serve/worker.js', import.meta.url);
/** Longer than the timeouts of an undo. After the kill, the run's watchdog removes the faults. */
const ABORT_TIMEOUT_MS = 300_000;
const MAX_ERROR_CHARACTERS = 8_000;

export const childJobs =
  ({ environment, workingDirectory }: Pick<Io, 'environment' | 'workingDirectory'>): StartJob =>
  (job, onMessage = () => undefined) => {
    const child = fork(program, {
      cwd: workingDirectory,
      env: { ...environment, QFLOW_CHAOS_TOKEN: undefined },
      execArgv: [],
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      // A signal to the server's process group must leave the run alive, to remove its faults.
      detached: true,
    });
    // A message to a dead child is lost, and `ended` reports the death.
    const send = (message: Job | 'abort') => void child.send?.(message, () => undefined);
    let stderr = '';
    child.stderr?.setEncoding('utf8').on('data', (text) => {
      stderr = (stderr + text).slice(-MAX_ERROR_CHARACTERS);
    });
    child.on('message', onMessage);
    // A plugin's process may have inherited the stream, and would hold it open.
    child.once('exit', () => setTimeout(() => child.stderr?.destroy(), 1_000).unref());
    const ended = new Promise<JobEnd>((resolve) => {
      child.on('error', ({ message }) => resolve({ exitCode: null, error: `its process did not start: ${message}` }));
      child.once('close', (exitCode, signal) => {
        const reported = [...stderr.matchAll(/^qflow-chaos: (.*)$/gm)].at(-1)?.[1];
        resolve({ exitCode, error: reported ?? `its process ended with ${signal ?? `exit code ${exitCode}`}` });
      });
    });
    send(job);
    return {
      ended,
      abort() {
        send('abort');
        setTimeout(() => child.kill('SIGKILL'), ABORT_TIMEOUT_MS).unref();
      },
    };
  };
