import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { Kept } from './kept.ts';
import type { Planted } from './plant.ts';
import type { Outcome, World } from './trial.ts';

/** Real time that a world may take: a broken engine may go round in circles. */
const longestMs = 200_000;

/** Each takes from the same items, until none is left. */
export const onAllCores = (work: () => Promise<void>) =>
  Promise.all(Array.from({ length: availableParallelism() }, work));

/** A trial of one engine. Its process starts with the first world that nobody has tried yet. */
export class Program {
  readonly #path: string;
  readonly #places: readonly number[];
  readonly #kept: Kept<Outcome>;
  #process: ChildProcess | null = null;

  /** @param places in the engine, of which each outcome tells whether they ran */
  constructor({ path, engine }: Planted, places: readonly number[] = []) {
    this.#path = path;
    this.#places = places;
    const madeFrom = `${readFileSync(path, 'utf8')}${readFileSync(engine, 'utf8')}${places}`;
    this.#kept = new Kept(`${path}.outcomes`, madeFrom);
  }

  /** Outcomes of worlds that their seeds decide are kept. */
  try(world: World): Promise<Outcome> {
    if (world.configuration !== undefined) return this.#run(world);
    return this.#kept.get(`${world.experiment} ${world.seed}`, () => this.#run(world));
  }

  end(): void {
    this.#process?.kill('SIGKILL');
    this.#process = null;
  }

  async #run(world: World): Promise<Outcome> {
    this.#process ??= fork(this.#path, this.#places.map(String), { execArgv: ['--max-semi-space-size=64'] });
    const over = new AbortController();
    const timer = setTimeout(() => over.abort(), longestMs);
    const heard = (event: 'message' | 'exit') => once(this.#process!, event, { signal: over.signal });
    const answers = heard('message').then(([outcome]) => outcome as Outcome);
    const ends = heard('exit').then(([code]) => {
      this.#process = null;
      return lost(`its process ended with ${code}`);
    });
    this.#process.send(world);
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
}

/** The command does not count such a run as a failure either. */
const lost = (reason: string): Outcome => ({ verdict: 'lost', reason, ran: [], events: 0 });
