import { type Checker, type DeedEvent, fail, inconclusive, isDeed, pass } from '@qflow/checkers';

interface Renewed {
  /** How often all links broke, and a node started anew. */
  readonly times: number;
  readonly piles: readonly { readonly what: string; readonly grew: readonly number[] }[];
}

/**
 * Nodes keep nothing of each link that broke, and of each peer that started anew.
 *
 * Reads the deed `links.renew` `{times, piles}`, which names what grew each time.
 */
export function nothingPilesUp(): Checker {
  return {
    name: 'nothing-piles-up',
    meaning: 'Nodes keep nothing of each link that broke, and of each peer that started anew.',
    category: 'performance',

    check({ events }) {
      const deed = events.find((event): event is DeedEvent => isDeed(event) && event.f === 'links.renew');
      if (deed === undefined) return inconclusive('links were not renewed often enough to tell');
      const { times, piles } = deed.value as unknown as Renewed;
      const [pile] = piles;
      return pile === undefined
        ? pass([{ times }])
        : fail(`${pile.what}, grew with each of ${times} renewals of all links: ${pile.grew.join(', ')}`, [
            { ...deed },
          ]);
    },
  };
}
