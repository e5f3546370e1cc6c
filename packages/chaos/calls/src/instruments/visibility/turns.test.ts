import { expect, test } from 'vitest';
import { charge, retried, type Suite, simulate } from '../../testing/simulate.ts';
import type { Program, Request } from '../../testing/simulated-application.ts';
import { writesSeen } from './unseen.ts';

type Spend = (request: Request, item: { points: number; level: number }) => Promise<unknown>;

/** Each card has an item in a store under TLS. */
async function outcomeOf(suite: Suite, spend: Spend, more: Partial<Program> = {}) {
  const items: Parameters<Spend>[1][] = [];
  const itemOf = ({ id }: Request) => (items[id] ??= { points: 0, level: 0 });
  const { rules, history } = await simulate(suite, {
    isEncrypted: true,
    spend: async (request) => void (await spend(request, itemOf(request))),
    read: (request) => request.db.turn(() => ({ ...itemOf(request) })),
    ...more,
  });
  const seen = writesSeen.check(history);
  return seen.verdict === 'pass' ? rules : [...rules, seen.reason];
}

const look: Spend = ({ db }, item) => db.turn(() => item.points);
const increment: Spend = ({ db }, item) => db.turn(() => item.points++);
const inOrder =
  (...steps: Spend[]): Spend =>
  async (request, item) => {
    for (const step of steps) await step(request, item);
  };

test('a lost update fails', async () => {
  const spend: Spend = ({ db }, item) =>
    db.turn(() => item.points).then((points) => db.turn(() => (item.points = points + 1)));

  expect(await outcomeOf('races', spend)).toEqual(['no-serial-order']);
});

test.each(['races', 'calls'] as const)('one write between two reads passes %s', async (suite) => {
  expect(await outcomeOf(suite, inOrder(look, increment, look))).toEqual([]);
});

test('a change in two turns is half done, although the client absorbs single cuts', async () => {
  const set =
    (field: 'points' | 'level'): Spend =>
    ({ db }, item) =>
      retried(() => db.turn(() => (item[field] = 1)));

  expect(await outcomeOf('calls', inOrder(set('points'), set('level')))).toEqual(['half-done']);
});

test('a change across this store and another only warns', async () => {
  expect(await outcomeOf('calls', inOrder(increment, charge))).toEqual(['half-done-across-systems']);
});

test('a write that no read shows is inconclusive', async () => {
  const outcome = await outcomeOf('calls', inOrder(increment, charge), {
    read: ({ db, id }) => db.select('cards', id),
  });

  expect(outcome).toEqual([expect.stringContaining('no read shows their effect')]);
});

test('turns that vary leave the link untested', async () => {
  const sometimes: Spend = async (request, item) => request.id % 2 && look(request, item);

  expect(await outcomeOf('races', inOrder(sometimes, increment, charge))).toEqual([
    expect.stringContaining('do not repeat'),
  ]);
});
