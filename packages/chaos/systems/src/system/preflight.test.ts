import { type Client, type Cluster, NOT_UNDERSTOOD, type Outcome, register, set } from '@qflow/core';
import { expect, test } from 'vitest';
import { plainHabits, requestsOf } from '../testing/habits.ts';
import { serve, systemAt } from '../testing/served.ts';
import { type Items, store } from '../testing/store.ts';
import { disagreement, whyNotServing } from './preflight.ts';

const systemWith = async (description: object, items?: Items, habits = plainHabits) =>
  systemAt([await serve(store(habits, items))], { ...requestsOf(habits), ...description });

test.each([register(), set()])('a slip in "read" shows request and response, for a $name', async (workload) => {
  const [right, wrong] = [await systemWith({}), await systemWith({ read: 'GET /kv?id={key}' })];

  expect(await right.preflight(workload)).toBeNull();
  expect(await wrong.preflight(workload)).toMatch(
    /^a written value was not read back: PUT \/kv\S+ was answered with 200 OK, then GET \/kv\?id=\S+ was answered with 404/,
  );
});

test('requests whose key the store ignores are refused', async () => {
  const system = await systemWith({ read: 'GET /kv?key=a&id={key}', write: 'PUT /kv?key=a&id={key} {value}' });

  expect(await system.preflight(set())).toMatch(/^a write to one key changed another/);
});

test('a store that keeps the first value fits only workloads that never overwrite', async () => {
  const items = new Map<string, string>();
  const system = await systemWith(
    {},
    { get: (key) => items.get(key), set: (key, value) => items.has(key) || items.set(key, value) },
  );

  expect(await system.preflight(set())).toBeNull();
  expect(await system.preflight(register())).toMatch(/^an overwritten value was not read back/);
});

test('a lost cas that looks like a success needs "mismatch"', async () => {
  const habits = { ...plainHabits, mismatch: [200, 'EXISTS'] } as const;
  const unaware = await systemWith({}, undefined, habits);
  const aware = await systemWith({ mismatch: 'EXISTS' }, undefined, habits);

  expect(await unaware.preflight(register())).toMatch(/was not refused: POST .*"EXISTS".*"mismatch: TEXT"/);
  expect(await aware.preflight(register())).toBeNull();
});

test.each([
  [{}, expect.stringMatching(/set promises.consistency: eventual$/)],
  [{ consistency: 'eventual', within: '1s' }, expect.stringMatching(/raise promises.within$/)],
  [{ consistency: 'eventual' }, null],
])('a write that shows after 4 s, under the promises %j', async (promises, finding) => {
  const items = new Map<string, string>();
  const lagging: Items = {
    get: (key) => (system.nowMs() < 4_000 ? undefined : items.get(key)),
    set: (key, value) => items.set(key, value),
  };
  const system = await systemWith({ promises }, lagging);

  expect(await system.preflight(set())).toEqual(finding);
});

/** Two nodes whose clients are functions, on virtual time. */
function preflightOf(outcomeAt: (node: string) => Outcome) {
  let nowNs = 0;
  const sleep = async (ms: number) => {
    nowNs += ms * 1e6;
  };
  const cluster = {
    nodes: ['n1', 'n2'].map((name, index) => ({ name, index })),
    clock: { nowNs: () => nowNs, sleep },
    client: ({ name }: { name: string }): Client => ({ apply: async () => outcomeAt(name), close: () => undefined }),
  } as unknown as Cluster;
  return { cluster, workload: set(), scope: 'run' as const, withinMs: 15_000, signal: new AbortController().signal };
}

test.each([
  ['busy', 'n2 did not serve within 15 s: busy'],
  [`${NOT_UNDERSTOOD}: 303`, `n2 did not serve within 15 s: ${NOT_UNDERSTOOD}: 303`],
])('a client without causes whose error is "%s" does not serve', async (error, reason) => {
  const preflight = preflightOf((node) => (node === 'n1' ? { type: 'ok', value: null } : { type: 'fail', error }));

  expect(await whyNotServing(preflight)).toBe(reason);
});

test.each([
  [['e2', 'e1'], null],
  [['e1'], expect.stringMatching(/^n1 and n2 return different values/)],
])('nodes are compared by the elements of a set, in any order: %j', async (second, remark) => {
  const preflight = preflightOf((node) => ({ type: 'ok', value: node === 'n1' ? ['e1', 'e2'] : second }));

  expect(await disagreement(preflight)).toEqual(remark);
});
