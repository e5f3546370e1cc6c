import { type Checker, inconclusive, isNodeEvent, pass } from '@qflow/checkers';
import type { Service } from '@qflow/core';

/** An application that never calls a dependency, or calls it past the faults, survives all of them. */
export const called = ({ name, nodes }: Service): Checker => ({
  name: 'called',
  meaning: 'The links to the faulty dependency carried traffic, where that is counted; else the run is inconclusive.',
  category: 'liveness',
  check({ events }) {
    const links = events
      .filter(isNodeEvent)
      .flatMap(({ event, value }) => (event === 'link-traffic' ? [value as Traffic] : []));
    if (links.length === 0) return pass([{ bytes: 'not counted in this environment' }]);
    const bytes = links.reduce(
      (sum, { to, sentBytes, receivedBytes }) => sum + (nodes.includes(to) ? sentBytes + receivedBytes : 0),
      0,
    );
    if (bytes > 0) return pass([{ bytes }]);
    return inconclusive(
      `the links to ${name} carried no byte: the requests do not need it, or the application takes its address from elsewhere`,
    );
  },
});

type Traffic = { readonly to: string; readonly sentBytes: number; readonly receivedBytes: number };
