import { groupsOf, type KnownTraffic, type NonEmpty } from '@qflow/core';
import { digestOf } from '../cases/case-id.ts';
import { matchesEndpoint } from '../instruments/http/routes.ts';
import type { Effects } from './effects.ts';
import type { Endpoint, Traffic } from './endpoints.ts';
import { type Exchange, reportsFailure, type Write } from './model/exchange.ts';

const UPKEEP = 'changes only caches or queues';
const ID_DIGITS = 6;

/** The requests to one endpoint that have the same effect. */
export interface Path {
  readonly endpoint: Endpoint;
  readonly id: string;
  readonly effect: string;
  readonly writes: readonly Write[];
  /** It stands for the others. */
  readonly sample: Write;
  /** The digest by which a baseline file remembers the sample. */
  readonly request: string;
  /** Names it as the partner of a race. */
  readonly name: string;
  /** The names of its cases begin with it. It tells the sample, so that `--case` sends the same request. */
  readonly title: string;
}

/** The way in which a source picks the request that stands for a path. */
export interface Samples {
  /** @param isAlone its endpoint has no other path */
  choose(writes: NonEmpty<Write>, id: string, isAlone: boolean): Pick<Path, 'sample' | 'request' | 'name' | 'title'>;
  /** Whether it takes a path although it only keeps caches, and its endpoint has others. */
  isNeeded(write: Write): boolean;
}

export interface Choice {
  readonly known?: KnownTraffic | undefined;
  /** The case of `--case`. */
  readonly only?: string | undefined;
}

export const nameOfPath = (endpoint: string, id: string, request?: string): string =>
  `${endpoint} (path ${id}${request === undefined ? '' : `, request ${request}`})`;

export const pathWith = (effect: string): Pick<Path, 'id' | 'effect'> => ({
  id: digestOf(effect).slice(0, ID_DIGITS),
  effect: effect || UPKEEP,
});

/** A weak path has only kept caches, or has reported an error. So it is no partner for others. */
export const isWeak = ({ effect, sample }: Path): boolean => effect === UPKEEP || reportsFailure(sample);

type EffectsOf = Pick<Effects, 'of'>;

/** Divides the requests of each endpoint into paths, and chooses one request of each. */
export class Paths {
  /** One of each endpoint comes first, and among those the ones with several commits. No time and no order of tests changes that. */
  readonly all: readonly Path[];
  readonly #samples: Samples;
  readonly #skip: readonly string[];
  readonly #ofWrites: ReadonlyMap<Exchange, Path>;

  constructor(traffic: Traffic, effects: EffectsOf, samples: Samples, skip: readonly string[]) {
    this.#samples = samples;
    this.#skip = skip;
    const isAtomic = ({ writes }: Path): number =>
      Number(writes.some((one) => one.commits <= 1 && !one.hasChangedFiles));
    this.all = traffic.endpoints
      .flatMap((endpoint) => this.#pathsOf(endpoint, effects).map((path, round) => ({ path, round })))
      .sort((one, other) => one.round - other.round || isAtomic(one.path) - isAtomic(other.path))
      .map(({ path }) => path);
    this.#ofWrites = new Map(this.all.flatMap((path) => path.writes.map((write) => [write, path])));
  }

  /** Undefined for a request without an effect, such as a refused one. */
  readonly of = (exchange: Exchange): Path | undefined => this.#ofWrites.get(exchange);

  /** Its own path, or else the first of its endpoint. */
  readonly nearestTo = (exchange: Exchange): Path | undefined =>
    this.of(exchange) ?? this.all.find(({ endpoint }) => endpoint.name === exchange.endpoint);

  readonly isSkipped = ({ endpoint }: Exchange): boolean => matchesEndpoint(this.#skip, endpoint);

  #pathsOf(endpoint: Endpoint, effects: EffectsOf): readonly Path[] {
    const all = endpoint.writes.filter((one) => effects.of(one) !== undefined);
    const groups = groupsOf(all, (one) => effects.of(one))
      .map((writes) => ({ writes, effect: effects.of(writes[0]) }))
      .filter(
        ({ writes, effect }, _, { length }) =>
          effect !== '' || length === 1 || writes.some((one) => this.#samples.isNeeded(one)),
      )
      .sort((one, other) => other.effect.length - one.effect.length || (one.effect < other.effect ? -1 : 1));
    return groups.map(({ writes, effect }) => {
      const path = pathWith(effect);
      return { endpoint, writes, ...path, ...this.#samples.choose(writes, path.id, groups.length === 1) };
    });
  }
}
