import type { KeptWorld } from './corpus-format.ts';
import { Distiller, type Shown } from './distiller.ts';

/** Of one experiment. Each search runs them all before it tries anything new. */
const MOST_KEPT = 64;
/** The corpus grows by one world for so many that were tried. */
const TRIED_FOR_ONE = 8;

/** The worlds that are worth running first, kept from one search to the next. */
export class Corpus {
  readonly #before: readonly KeptWorld[];
  /** The old worlds that have not passed in this search. */
  readonly #open: Set<KeptWorld['configuration']>;
  readonly #experiments = new Map<string, { readonly distiller: Distiller<KeptWorld>; fresh: number }>();

  constructor(before: readonly KeptWorld[]) {
    this.#before = before;
    this.#open = new Set(before.map(({ configuration }) => configuration));
  }

  /** Takes a world that has passed. It knows an old world by the identity of its configuration. */
  add(world: KeptWorld, shown: Shown): void {
    const tried = this.#experiments.get(world.experiment) ?? { distiller: new Distiller<KeptWorld>(), fresh: 0 };
    this.#experiments.set(world.experiment, tried);
    tried.distiller.add(world, shown);
    if (!this.#open.delete(world.configuration)) tried.fresh += 1;
  }

  /** The best of each experiment first. An experiment keeps its old worlds where one of them did not run, or did not pass. */
  worlds(): readonly KeptWorld[] {
    const names = new Set([...this.#before.map(({ experiment }) => experiment), ...this.#experiments.keys()]);
    return [...names].flatMap((name) => {
      const before = this.#before.filter(({ experiment }) => experiment === name);
      const tried = this.#experiments.get(name);
      if (tried === undefined || before.some(({ configuration }) => this.#open.has(configuration))) return before;
      return tried.distiller.best(Math.min(MOST_KEPT, before.length + Math.ceil(tried.fresh / TRIED_FOR_ONE)));
    });
  }
}
