import type { RunClock } from '@qflow/core';
import { expect, test } from 'vitest';
import { runInMemory } from '../testing/in-memory.ts';
import { Deliveries } from './deliveries.ts';
import type { Operations } from './operations.ts';

type Bug = 'swaps a publisher' | 'swaps publishers' | 'drops' | 'forgets its clock';

/** All nodes list one log. A bug changes the list of the second node, or the clock of one event. */
function bus(bug?: Bug): (node: number) => Operations<RunClock> {
  const log: { readonly message: string; readonly clock: number; readonly node: number }[] = [];
  function changed() {
    if (bug === 'drops') return log.filter((_, place) => place !== 30);
    // The events of the first node come late, each behind an effect or behind its own successor.
    const isLate = (place: number) => log[place]!.node === 0 && (bug === 'swaps publishers' || place % 5 === 0);
    const due = (place: number) => place + (isLate(place) ? 40 : 0);
    const places = [...log.keys()].filter((place) => due(place) < log.length || log.length === settled);
    return places.toSorted((one, other) => due(one) - due(other)).map((place) => log[place]!);
  }
  let settled = -1;
  return (node) => ({
    async publish(clock, _, message) {
      const length = log.push({
        message,
        node,
        clock: bug === 'forgets its clock' && log.length === 60 ? 1 : log.length,
      });
      clock.sleep(300).then(() => {
        settled = length;
      });
    },
    deliveries: async () => (node === 1 && bug !== undefined && bug !== 'forgets its clock' ? changed() : log),
  });
}

test.each([
  ['event-ordering', undefined, { broadcast: 'causal' }, /^pass/],
  ['event-ordering', 'swaps publishers', { broadcast: 'causal' }, /^fail: causal-order/],
  ['event-ordering', 'swaps publishers', { broadcast: 'fifo' }, /^pass/],
  ['event-ordering', 'swaps a publisher', { broadcast: 'fifo' }, /^fail: fifo-order/],
  ['gossip-reliability', undefined, { broadcast: 'reliable' }, /^pass/],
  ['gossip-reliability', 'drops', { broadcast: 'reliable' }, /^fail: delivered-to-all/],
  ['gossip-reliability', 'drops', { broadcast: 'best-effort' }, /^pass/],
  ['vector-clocks', undefined, { logicalClocks: true }, /^pass/],
  ['vector-clocks', 'forgets its clock', { logicalClocks: true }, /^fail: clocks-follow-causes: e\d+ has the clock 1,/],
] as const)('%s on a bus with the bug "%s" and the promises %j', async (name, bug, promises, expected) => {
  expect(await runInMemory(name, bus(bug), promises)).toMatch(expected);
});

const listOf = (...messages: string[]) => messages.map((message) => ({ message }));

test('an event has the clock of all that its publisher had read', async () => {
  const deliveries = new Deliveries();
  const [first, second] = [deliveries.subscriberAt(0, false), deliveries.subscriberAt(1, false)];

  await first.publish('a', async () => {});
  second.read(listOf('a'));
  await second.publish('b', async () => {});

  expect(first.read(listOf('a', 'b'))).toEqual([
    { place: 1, id: 'a', sender: 'c1', clock: { c1: 1 } },
    { place: 2, id: 'b', sender: 'c2', clock: { c1: 1, c2: 1 } },
  ]);
});

test('a publish that fails is no cause of the next one', async () => {
  const client = new Deliveries().subscriberAt(0, false);

  await expect(client.publish('a', () => Promise.reject(new Error('timeout')))).rejects.toThrow();
  await client.publish('b', async () => {});

  expect(client.read(listOf('b'))).toEqual([{ place: 1, id: 'b', sender: 'c2', clock: { c2: 1 } }]);
});

test.each([
  [false, ['b']],
  [true, ['b', 'b']],
])('a node may forget events; with exactly-once %s, a repeat gives %j', (keepsRepeats, expected) => {
  const client = new Deliveries().subscriberAt(0, keepsRepeats);

  client.read(listOf('a'));

  expect(client.read(listOf('b', 'b'))).toMatchObject(expected.map((id, offset) => ({ id, place: 2 + offset })));
});
