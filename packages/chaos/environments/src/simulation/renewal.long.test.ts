import type { PreparedTarget } from '@qflow/core';
import type { Ports } from '@qflow/ports';
import { expect, test } from 'vitest';
import { fakeTarget } from '../compliance/fake-target.ts';
import { liveHistory } from '../compliance/live-history.ts';
import { simulation } from './simulation.ts';

const usual = { link: null, machines: [], disks: [], clocks: [] };

/** What a run writes down in the end, whose nodes do this whenever they are linked to a peer. */
async function pilesWhere(onConnected: () => (peer: number) => void): Promise<unknown> {
  const target = fakeTarget();
  const leaky = (prepared: PreparedTarget): PreparedTarget => ({
    ...prepared,
    inProcess(index, ports) {
      const keep = onConnected();
      const network: Ports['network'] = {
        ...ports.network,
        listen: (listener) =>
          ports.network.listen({
            ...listener,
            onConnected(peer) {
              keep(peer);
              listener.onConnected(peer);
            },
          }),
      };
      return prepared.inProcess!(index, { ...ports, network });
    },
  });
  const history = liveHistory();
  const cluster = await simulation().deploy({
    target: { ...target, prepare: async (request) => leaky(await target.prepare(request)) },
    size: 4,
    seed: 1,
    runId: 'run',
    history,
    conditions: { ...usual, limits: { linkQueueBytes: null, renewals: 5 } },
  });
  await cluster.renew?.();
  await cluster.stop();
  const faultEvent = history.events.find((event) => (event as { f?: string }).f === 'links.renew');
  return (faultEvent as { value?: unknown } | undefined)?.value;
}

test('what nodes keep of each link adds up, and is named', async () => {
  let links = 0;
  expect(await pilesWhere(() => () => undefined)).toEqual({ times: 20, piles: [] });

  const byLink = await pilesWhere(() => {
    const known = new Map<string, number>();
    return (peer) => void known.set(`link ${links++}`, peer);
  });
  expect(byLink).toMatchObject({
    piles: [{ what: expect.stringMatching(/^a map, the last entry of which is \[ 'link \d+/) }],
  });

  const listeners: (() => void)[] = [];
  const byListener = await pilesWhere(() => (peer) => void listeners.push(() => links + peer));
  expect(byListener).toMatchObject({ piles: [{ what: 'the number of functions' }] });

  const sets: Set<number>[] = [];
  const bySet = await pilesWhere(() => (peer) => void sets.push(new Set([peer])));
  expect(bySet).toMatchObject({ piles: [{ what: 'the number of maps and sets' }] });
});

test('functions that rise once are no leak', async () => {
  let links = 0;
  await pilesWhere(() => () => void links++);
  const listeners: (() => number)[] = [];
  const bounded = await pilesWhere(() => (peer) => {
    if (listeners.length < links / 2) listeners.push(() => peer);
  });

  expect(bounded).toMatchObject({ piles: [] });
});

test('maps and sets are the usual ones, also while they are counted', async () => {
  const early = new Map([[1, 2]]);
  class Own extends Map<number, number> {}
  await pilesWhere(() => {
    expect(early).toBeInstanceOf(Map);
    expect(new Map(early)).toEqual(early);
    expect(new Own(early)).toBeInstanceOf(Own);
    return () => undefined;
  });
});
