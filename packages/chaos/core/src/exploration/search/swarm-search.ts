import type { RunConfiguration } from '../../experiment/configuration.ts';
import { draw, kindOf } from '../draw.ts';
import { drawMaintenance } from '../maintenance/draw-maintenance.ts';
import type { DrawRequest } from '../request.ts';
import type { Tally } from './behaviour.ts';
import { Breeder } from './breeder.ts';
import { Coverer } from './coverer.ts';
import { harsher, scaledDown } from './small-swarm.ts';

/** Some bugs show in one kind only. Kinds take turns, since chance would leave one out for long. */
const TURNS = [
  'permanent-fault',
  'outage',
  'tolerated',
  'outage',
  'permanent-fault',
  'outage',
  'tolerated',
  'permanent-fault',
  'outage',
  'drawn',
  'maintenance',
] as const;
/** How many drawn worlds compete for one run. Swarm runs within the tolerance take long to draw. */
const DRAWN = { 'permanent-fault': 12, tolerated: 5 } as const;

/**
 * Tries small swarm runs for as long as they show something new: outages are bred, and the others chosen. After one that showed nothing
 * new comes a swarm run of full size, as a seed draws it.
 */
export class SwarmSearch {
  readonly #breeder = new Breeder();
  readonly #coverer = new Coverer();
  readonly #small = new WeakSet<RunConfiguration>();
  #turn = 0;
  #isStale = false;

  next(request: DrawRequest): RunConfiguration {
    const kind = this.#isStale ? 'drawn' : TURNS[this.#turn++ % TURNS.length]!;
    this.#isStale = false;
    if (kind === 'drawn') return draw(request);
    if (kind === 'maintenance') return drawMaintenance(request);
    const small = scaledDown(request);
    const configuration = kind === 'outage' ? this.#breeder.next(small) : this.#choose(kind, small);
    this.#small.add(configuration);
    return configuration;
  }

  /** @param isNew whether the run showed a feature that no earlier run had */
  learn(configuration: RunConfiguration, features: readonly string[], tally: Tally, isNew: boolean): void {
    this.#breeder.learn(configuration, features, tally);
    if (!isNew && this.#small.has(configuration)) this.#isStale = true;
  }

  #choose(kind: keyof typeof DRAWN, request: DrawRequest): RunConfiguration {
    const drawn: RunConfiguration[] = [];
    for (let place = 0; drawn.length < DRAWN[kind]; place++) {
      const other = { ...request, random: request.random.stream(`draw ${place}`) };
      if (kindOf(other) === kind) drawn.push(harsher(draw(other), other));
    }
    return this.#coverer.choose(drawn);
  }
}
