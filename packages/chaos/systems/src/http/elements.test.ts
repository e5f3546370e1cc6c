import { historyFrom } from '@qflow/checkers';
import { expect, test } from 'vitest';
import { noMisplacedValues } from '../system/misplaced.ts';
import { plainHabits, requestsOf } from '../testing/habits.ts';
import { serve, systemAt } from '../testing/served.ts';
import { store } from '../testing/store.ts';

async function setOfTwo(items = new Map<string, string>(), habits = plainHabits) {
  const system = await systemAt([await serve(store(habits, items))], requestsOf(habits));
  await system.apply('add', 'all', 'e1');
  await system.apply('add', 'all', 'e2');
  return system;
}

test("values under each other's keys fail, although all of them are there", async () => {
  const items = new Map<string, string>();
  const system = await setOfTwo(items);
  async function verdict() {
    const read = { process: 0, f: 'read', key: 'all', value: null, node: 'n1' };
    const outcome = await system.apply('read', 'all');
    const value = outcome.type === 'ok' ? outcome.value : null;
    return noMisplacedValues().check(
      historyFrom([
        { ...read, type: 'invoke', time: 1 },
        { ...read, type: 'ok', value, time: 2 },
      ]),
    );
  }
  expect(await verdict()).toMatchObject({ verdict: 'pass' });

  const values = [...items.values()];
  for (const key of items.keys()) items.set(key, values.pop()!);

  expect(await verdict()).toMatchObject({
    verdict: 'fail',
    reason: expect.stringMatching(/^2 keys hold .* n1 returned "e\d"/),
  });
});

test('the read of an element is repeated after a 429', async () => {
  const system = await setOfTwo(undefined, { ...plainHabits, busy: [429], busyEvery: 3 });

  expect(await system.apply('read', 'all')).toMatchObject({ type: 'ok', value: ['e1', 'e2'] });
});

test('closing the client ends the repetitions', async () => {
  const system = await setOfTwo(undefined, { ...plainHabits, busy: [429], busyEvery: 1 });

  const read = system.apply('read', 'all');
  system.close();

  expect(await read).toMatchObject({ type: 'fail' });
});
