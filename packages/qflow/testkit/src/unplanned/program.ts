import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { lost, type Outcome } from './outcome.ts';
import type { Trial } from './trial.ts';

/** Real time that a trial may take: a broken engine may go round in circles. */
const longestMs = 200_000;

/** Each core gets a program of its own, and takes from the same items until none is left. */
export async function onAllCores(path: string, work: (program: Program) => Promise<void>): Promise<void> {
  const programs = Array.from({ length: availableParallelism() }, () => new Program(path));
  // A process that goes round in circles does not notice that its parent has gone.
  process.once('exit', () => {
    for (const program of programs) program.end();
  });
  await Promise.all(programs.map((program) => work(program).finally(() => program.end())));
}

/** Its process starts with the first trial, and stays warm until a trial is lost. */
export class Program {
  readonly #path: string;
  #process: ChildProcess | null = null;

  constructor(path: string) {
    this.#path = path;
  }

  async try(trial: Trial): Promise<Outcome> {
    this.#process ??= fork(this.#path, { execArgv: ['--max-semi-space-size=64'] });
    const over = new AbortController();
    const timer = setTimeout(() => over.abort(), longestMs);
    const heard = (event: 'message' | 'exit') => once(this.#process!, event, { signal: over.signal });
    const answers = heard('message').then(([outcome]) => outcome as Outcome);
    const ends = heard('exit').then(([code]) => {
      this.#process = null;
      return lost(`its process ended with ${code}`);
    });
    this.#process.send(trial);
    try {
      return await Promise.race([answers, ends]);
    } catch {
      this.end();
      return lost(`it took longer than ${longestMs / 1_000} s`);
    } finally {
      clearTimeout(timer);
      over.abort();
    }
  }

  end(): void {
    this.#process?.kill('SIGKILL');
    this.#process = null;
  }
}
