import { type Checker, type FaultEvent, fail, inconclusive, isFaultEvent, pass } from '@qflow/checkers';

interface Renewed {
  /** How often all links broke, and a node started anew. */
  readonly times: number;
  readonly piles: readonly { readonly what: string; readonly grew: readonly number[] }[];
}

/**
 * Nodes keep nothing of each link that broke, and of each peer that started anew.
 *
 * Reads the fault event `links.renew` `{times, piles}`, which names what grew each time.
 */
export function nothingPilesUp(): Checker {
  return {
    name: 'nothing-piles-up',
    meaning: 'Nodes keep nothing of each link that broke, and of each peer that started anew.',
    category: 'performance',
    advice:
      'A node kept resources for connections that had ended. Check the keep-alive and idle timeouts between peers. A new connection of a peer has to replace its old one.',

    check({ events }) {
      const faultEvent = events.find((event): event is FaultEvent => isFaultEvent(event) && event.f === 'links.renew');
      if (faultEvent === undefined) return inconclusive('links were not renewed often enough to tell');
      const { times, piles } = faultEvent.value as unknown as Renewed;
      const [pile] = piles;
      return pile === undefined
        ? pass([{ times }])
        : fail(`${pile.what}, grew with each of ${times} renewals of all links: ${pile.grew.join(', ')}`, [
            { ...faultEvent },
          ]);
    },
  };
}
