import type { Random } from '@qflow/ports';
import type { RunConfiguration } from '../../experiment/configuration.ts';
import type { Experiment } from '../../experiment/experiment.ts';
import { draw } from '../draw.ts';
import { mayHaveOutages } from '../outage/draw-outage.ts';
import type { DrawRequest } from '../request.ts';
import type { Tally } from './behaviour.ts';
import { change } from './change.ts';
import type { KeptWorld } from './corpus-format.ts';
import { SwarmSearch } from './swarm-search.ts';

export interface SearchRequest extends Omit<DrawRequest, 'experiment'> {
  readonly experiments: readonly Experiment[];
  /** What earlier searches kept. Each experiment begins with its own, in their order. */
  readonly corpus?: readonly KeptWorld[];
}

/** A world to try. */
export interface Candidate {
  readonly experiment: Experiment;
  readonly seed: number;
  readonly configuration: RunConfiguration;
}

interface Kept extends Candidate {
  /** How much is still hoped from it. */
  energy: number;
}

/** So much of all worlds is drawn anew: search never finds much later than chance what chance finds. */
const drawnAnew = 0.5;
/** What is left of the hope in a world when it is tried once more. */
const tired = 0.7;
const greatestSeed = 0xffff_ffff;

/**
 * Looks for what no run has come through yet (coverage-guided search, as fuzzers do it since AFL): worlds that showed something
 * new are kept and changed further, those that showed nothing new are dropped.
 */
export class Search {
  readonly #request: SearchRequest;
  readonly #seen = new Map<string, Set<string>>();
  readonly #kept: Kept[] = [];
  readonly #ofSwarms = new Map<Experiment, SwarmSearch>();
  readonly #waiting = new Map<Experiment, KeptWorld[]>();
  #asked = 0;
  #novel = 0;

  constructor(request: SearchRequest) {
    this.#request = request;
    for (const experiment of request.experiments) {
      const hasOutages = mayHaveOutages({ ...request, experiment });
      if (hasOutages) this.#ofSwarms.set(experiment, new SwarmSearch());
      const fits = (world: KeptWorld): boolean =>
        world.experiment === experiment.name && (hasOutages || world.configuration.isOutage !== true);
      this.#waiting.set(experiment, request.corpus?.filter(fits) ?? []);
    }
  }

  next(): Candidate {
    const { experiments } = this.#request;
    this.#asked += 1;
    const random = this.#request.random.stream(`world ${this.#asked}`);
    const seed = random.between(0, greatestSeed);
    const swarms = experiments.filter(({ isSwarm }) => isSwarm === true);
    // Every other time, since most is to be found there.
    const fresh = swarms.length > 0 && this.#asked % 2 === 1 ? swarms : experiments;
    const turn = swarms.length > 0 ? Math.floor(this.#asked / 2) : this.#asked;
    const due = fresh[turn % fresh.length]!;
    const kept = this.#waiting.get(due)?.shift();
    if (kept !== undefined) return { ...kept, experiment: due };
    const swarm = this.#ofSwarms.get(due)?.next({ ...this.#request, experiment: due, random });
    if (swarm !== undefined) return { experiment: due, seed, configuration: swarm };
    const parent = random.unit() < drawnAnew ? undefined : this.#pick(random);
    const experiment = parent?.experiment ?? due;
    const request = { ...this.#request, experiment, random };
    if (parent === undefined) return { experiment, seed, configuration: draw(request) };
    parent.energy *= tired;
    // Chance of its own, or the parent's, so that all goes as it went there until the change is felt.
    return {
      experiment,
      seed: random.unit() < 0.5 ? seed : parent.seed,
      configuration: change(request, parent.configuration),
    };
  }

  /** What came of a world, by its features. Gives back how many no run of its experiment had before. */
  learn(candidate: Candidate, features: readonly string[], tally: Tally = { events: 1, moments: {} }): number {
    const { name } = candidate.experiment;
    const seen = this.#seen.get(name) ?? new Set<string>();
    this.#seen.set(name, seen);
    const before = seen.size;
    for (const feature of features) seen.add(feature);
    const energy = seen.size - before;
    if (energy > 0) this.#novel += 1;
    const ofSwarms = this.#ofSwarms.get(candidate.experiment);
    if (ofSwarms !== undefined) ofSwarms.learn(candidate.configuration, features, tally, energy > 0);
    else if (energy > 0) this.#kept.push({ ...candidate, energy });
    return energy;
  }

  /** How many worlds of the corpus are still to run. */
  get waiting(): number {
    return [...this.#waiting.values()].flat().length;
  }

  /** How many worlds showed something new. */
  get kept(): number {
    return this.#novel;
  }

  /** Each as likely as there is hope in it. */
  #pick(random: Random): Kept | undefined {
    const all = this.#kept.reduce((sum, { energy }) => sum + energy, 0);
    let left = random.unit() * all;
    return this.#kept.find(({ energy }) => {
      left -= energy;
      return left < 0;
    });
  }
}
