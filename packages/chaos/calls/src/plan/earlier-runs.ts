import { type EarlierEndpoint, type EarlierRun, groupsOf, type TestedPath } from '@qflow/core';

// Lets runs with `--for` add up. The record of each run lists its paths, and tells how far each has come.
//
// Monday's run gives `POST /orders` all its cases, gives `POST /carts` only its best ones, and never reaches `POST /coupons`. On Tuesday
// the coupons come first, then the carts, and the orders last. If someone has changed the code of the orders, those come first.
// An earlier run only decides on the order. It never gives a path a verdict.

/** `cut`: the time has ended during its further cases. `unfinished`: it has had only its best ones. */
export type Standing = 'failed' | 'changed' | 'cut' | 'untried' | 'unfinished' | 'tested';

/** A lower one comes first. */
const URGENCY: Readonly<Record<Standing, number>> = {
  failed: 0,
  changed: 1,
  cut: 2,
  untried: 3,
  unfinished: 3,
  tested: 4,
};

/** The project as this run sees it. */
export interface Present {
  readonly code: string | undefined;
  /** Whether a request to this endpoint makes the statements with this digest. */
  makes(endpoint: string, statements: string): boolean;
  /** Whether its requests run a function that has changed. */
  runsChange(endpoint: string): boolean;
}

interface Remembered extends TestedPath {
  readonly at: string;
  /** Two runs in a row have ended during its cases. It waits for its turn as if it were tested, or it might use up every run. */
  readonly isTooLong?: boolean;
}

function latestOf(earlier: Remembered | undefined, later: Remembered): Remembered {
  if (earlier === undefined || later.hasFailed || later.extent === 'all') return later;
  // A failure stays until the path has had all its cases again.
  if (earlier.hasFailed || later.extent === 'none') return earlier;
  if (earlier.extent === 'all' && earlier.code === later.code && earlier.statements === later.statements)
    return earlier;
  return { ...later, isTooLong: earlier.extent === 'some' && later.extent === 'some' };
}

export class EarlierRuns {
  readonly #present: Present;
  /** By endpoint: the paths that it had in the last run with a case for it. */
  readonly #paths = new Map<string, readonly Remembered[]>();

  /** @param runs the oldest first */
  constructor(runs: readonly EarlierRun[], present: Present) {
    this.#present = present;
    for (const { startedAt: at, paths } of runs)
      for (const ofEndpoint of groupsOf(paths, ({ endpoint }) => endpoint)) {
        const { endpoint } = ofEndpoint[0];
        this.#paths.set(
          endpoint,
          ofEndpoint.map((path) => latestOf(this.#pathsOf(endpoint, path.id)[0], { ...path, at })),
        );
      }
  }

  /** @param id of a path. Without it, the most urgent path of the endpoint decides */
  standingOf(endpoint: string, id?: string): Standing {
    const paths = this.#pathsOf(endpoint, id);
    if (paths.some(({ hasFailed }) => hasFailed)) return 'failed';
    // A change may give a path another id.
    if ((paths.length > 0 ? paths : this.#pathsOf(endpoint)).some((path) => this.#hasChanged(path))) return 'changed';
    if (paths.length === 0 || paths.some(({ extent }) => extent === 'none')) return 'untried';
    if (paths.some(({ extent, isTooLong }) => extent === 'some' && !isTooLong)) return 'cut';
    return paths.some(({ extent }) => extent === 'best') ? 'unfinished' : 'tested';
  }

  /** The keys to sort by. Of the tested paths, the oldest comes first. */
  priorityOf(endpoint: string, id?: string): { readonly urgency: number; readonly testedAt: string } {
    const standing = this.standingOf(endpoint, id);
    return { urgency: URGENCY[standing], testedAt: standing === 'tested' ? oldestOf(this.#pathsOf(endpoint, id)) : '' };
  }

  /** Undefined unless the endpoint has failed, or has had all its cases. */
  describe(name: string): EarlierEndpoint | undefined {
    const { code } = this.#present;
    const paths = this.#pathsOf(name);
    const hasFailed = paths.some((path) => path.hasFailed);
    if (paths.length === 0 || !(hasFailed || paths.every(({ extent }) => extent === 'all'))) return undefined;
    const isOfOtherCode = paths.some((path) => path.code !== code || this.#hasChanged(path));
    return {
      name,
      outcome: hasFailed ? 'failed' : 'tested',
      at: oldestOf(paths),
      ...(isOfOtherCode && { isOfOtherCode }),
    };
  }

  #pathsOf(endpoint: string, id?: string): readonly Remembered[] {
    return (this.#paths.get(endpoint) ?? []).filter((path) => id === undefined || path.id === id);
  }

  #hasChanged({ endpoint, statements, code }: Remembered): boolean {
    const present = this.#present;
    // On the same code, statements differ only by chance, as after a cache miss.
    if (code !== undefined && code === present.code) return false;
    return !present.makes(endpoint, statements) || present.runsChange(endpoint);
  }
}

const oldestOf = (paths: readonly Remembered[]): string => paths.map(({ at }) => at).sort()[0] ?? '';
