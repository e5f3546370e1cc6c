import type { RunConfiguration } from '../../experiment/configuration.ts';
import { draw, kindOf } from '../draw.ts';
import type { DrawRequest } from '../request.ts';
import type { Tally } from './behaviour.ts';
import { Breeder } from './breeder.ts';
import { Coverer } from './coverer.ts';

/** Search turns this share of the other storms into outages: only those learn from earlier runs. */
const MORE_OUTAGES = 0.15;
/** How many drawn worlds compete for one run. Storms within the tolerance take long to draw. */
const DRAWN = { siege: 12, tolerated: 5 } as const;

/** Chance decides the kind of each storm, since some bugs show in one kind only. Outages are bred, and the others chosen. */
export class StormSearch {
  readonly #breeder = new Breeder();
  readonly #coverer = new Coverer();

  next(request: DrawRequest): RunConfiguration {
    const kind = kindOf(request);
    if (kind === 'outage' || request.random.stream('more outages').unit() < MORE_OUTAGES)
      return this.#breeder.next(request);
    const drawn: RunConfiguration[] = [];
    for (let place = 0; drawn.length < DRAWN[kind]; place++) {
      const other = { ...request, random: request.random.stream(`draw ${place}`) };
      if (kindOf(other) === kind) drawn.push(draw(other));
    }
    return this.#coverer.choose(drawn);
  }

  learn(configuration: RunConfiguration, features: readonly string[], tally: Tally): void {
    this.#breeder.learn(configuration, features, tally);
  }
}
