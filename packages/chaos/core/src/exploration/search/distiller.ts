/** What a run came through, and what it cost. */
export interface Shown {
  readonly events: number;
  readonly features: readonly string[];
  /** How often each block of the system's code ran. Those that did not are left out. */
  readonly code: ReadonlyMap<string, number>;
}

interface Rated<World> {
  readonly world: World;
  readonly events: number;
  /** The traits that it has, by their numbers, and how much it has of each. */
  readonly traits: Uint32Array;
  readonly amounts: Float32Array;
}

// A trait is a feature, or a block of code. The next two numbers are first guesses: nobody has compared them with others.

/** The chosen worlds mostly use a trait up once they have as much of it as so many average worlds. */
const HORIZON_WORLDS = 80;
/** A block of code weighs 1. A feature weighs less, since a rare order of events may be mere chance. */
const FEATURE_WEIGHT = 0.3;
/** With more worlds than this, only the best quarter stays in memory. */
const MOST_HELD = 1_024;

/**
 * Chooses a few worlds that do what is rare in many, for the fewest events (corpus distillation; Rebert et al., "Optimizing Seed
 * Selection for Fuzzing", 2014). A bug seldom shows the first time that its code runs, so a trait counts again, each time for less.
 */
export class Distiller<World> {
  readonly #traits = new Map<string, { readonly number: number; readonly weight: number; total: number }>();
  #held: Rated<World>[] = [];
  #added = 0;

  add(world: World, { events, features, code }: Shown): void {
    const amounts = [
      ...features.map((feature) => this.#count(feature, FEATURE_WEIGHT, 1)),
      // The root keeps one long loop from outweighing many worlds.
      ...[...code].map(([block, times]) => this.#count(block, 1, Math.sqrt(times))),
    ];
    this.#added += 1;
    this.#held.push({
      world,
      events: Math.max(1, events),
      traits: Uint32Array.from(amounts, ({ trait }) => trait),
      amounts: Float32Array.from(amounts, ({ amount }) => amount),
    });
    if (this.#held.length > MOST_HELD) this.#held = this.#choose(MOST_HELD / 4);
  }

  /** Each adds most, for its events, to those before it. */
  best(count: number): readonly World[] {
    return this.#choose(count).map(({ world }) => world);
  }

  #count(name: string, weight: number, amount: number) {
    const known = this.#traits.get(name) ?? { number: this.#traits.size, weight, total: 0 };
    this.#traits.set(name, known);
    known.total += amount;
    return { trait: known.number, amount };
  }

  #choose(count: number): Rated<World>[] {
    const known = [...this.#traits.values()];
    const enough = known.map(({ total }) => Math.max(1, (total * HORIZON_WORLDS) / this.#added));
    const unused = Float64Array.from(known, ({ weight }) => weight);
    const left = this.#held.map((rated) => {
      const shares = rated.amounts.map((amount, place) => -Math.expm1(-amount / enough[rated.traits[place]!]!));
      return { rated, shares };
    });

    const chosen: Rated<World>[] = [];
    while (chosen.length < count && left.length > 0) {
      const gains = left.map((one) => gainOf(one, unused));
      const { rated, shares } = left.splice(gains.indexOf(Math.max(...gains)), 1)[0]!;
      chosen.push(rated);
      for (const [place, trait] of rated.traits.entries()) unused[trait]! *= 1 - shares[place]!;
    }
    return chosen;
  }
}

/** What a world adds for each of its events. `shares` says how much of each unused trait it would use up. */
function gainOf({ rated, shares }: { rated: Rated<unknown>; shares: Float32Array }, unused: Float64Array): number {
  const { traits, events } = rated;
  let gain = 0;
  for (let place = 0; place < traits.length; place += 1) gain += unused[traits[place]!]! * shares[place]!;
  return gain / events;
}
