import type { Result } from '@qflow/engine';
import { expect, test, vi } from 'vitest';
import { qflowClient } from './client.ts';
import { retryBudget } from './retry-budget.ts';
import type { Reply, Wire } from './wire.ts';

const header = { view: 7 } as never;
const proof = { path: [], position: 0, headers: [header], certificate: {} as never };
const answer = (result: Result): Reply => ({ kind: 'answer', result, proof });
const written = answer({ kind: 'written', version: 1 });
const down: Reply = { kind: 'refused', reason: 'it is down', forGood: false };
const overloaded: Reply = { kind: 'refused', reason: 'overloaded', forGood: false, code: 'overloaded' };
const lost: Reply = { kind: 'unknown', reason: 'ECONNRESET' };
const expired: Reply = { kind: 'refused', reason: 'expired', forGood: true };
const silent = 'silent';

type Script = (readonly (Reply | typeof silent)[])[];

/** Nodes that reply as scripted, one after another; the last reply is repeated. Time passes as fast as it is waited for. */
const scripted = (...nodes: Script) => scriptedFor({}, nodes);
const rash = (...nodes: Script) => scriptedFor({ isRash: true }, nodes);

const clientOn = (wire: Wire, others: object = {}) =>
  qflowClient({
    name: 'c',
    first: 0,
    wire,
    check: null,
    latest: { view: 0 },
    retries: retryBudget(),
    onClose: () => undefined,
    ...others,
  });

function scriptedFor(manner: { readonly isRash?: boolean }, nodes: Script) {
  const asked: { readonly node: number; readonly name: string }[] = [];
  let nowMs = 0;
  const timers: { readonly atMs: number; readonly ring: () => void }[] = [];
  const wire: Wire = {
    nodes: nodes.length,
    ask(node, { client, sequence }) {
      const turn = asked.filter((one) => one.node === node).length;
      asked.push({ node, name: `${client}/${sequence}` });
      const reply = nodes[node]![turn] ?? nodes[node]!.at(-1)!;
      return reply === silent ? new Promise(() => undefined) : Promise.resolve(reply);
    },
    nowMs: () => nowMs,
    after(delayMs, action) {
      const timer = { atMs: nowMs + delayMs, ring: action };
      timers.push(timer);
      return () => timers.splice(timers.indexOf(timer), 1);
    },
  };
  const client = clientOn(wire, manner);
  async function apply(f = 'write', value: unknown = 'x') {
    const outcome = client.apply({ f, key: 'k', value: value as never }, 1_000);
    let isOver = false;
    void outcome.finally(() => {
      isOver = true;
    });
    for (;;) {
      await new Promise((resolve) => setImmediate(resolve));
      if (isOver) {
        return outcome;
      }
      timers.sort((one, other) => one.atMs - other.atMs);
      const { atMs, ring } = timers.shift()!;
      nowMs = atMs;
      ring();
    }
  }
  return { apply, asked, nowMs: () => nowMs };
}

test('an operation is asked of the first node, and its result is the outcome', async () => {
  const { apply, asked } = scripted([answer({ kind: 'value', value: 'a', version: 3 })], [written]);

  expect(await apply('read', null)).toEqual({ type: 'ok', value: 'a', node: 'n1' });
  expect(asked).toEqual([{ node: 0, name: 'c/0' }]);
});

test('a compare-and-set that does not match did not happen', async () => {
  const { apply } = scripted([answer({ kind: 'mismatch', value: 'z', version: 3 })]);

  expect(await apply('cas', ['a', 'b'])).toEqual({ type: 'fail', error: 'mismatch', node: 'n1' });
});

test.each([
  ['down', down],
  ['lost on the way', lost],
])('a node that is %s is followed by the next one, under the same identity', async (_, reply) => {
  const { apply, asked } = scripted([reply], [reply], [written]);

  expect(await apply()).toEqual({ type: 'ok', value: 'x', node: 'n3' });
  expect(asked).toEqual([0, 1, 2].map((node) => ({ node, name: 'c/0' })));
});

test('a silent node is followed after half of the time, and each operation has an identity of its own', async () => {
  const { apply, asked, nowMs } = scripted([silent], [written]);

  expect(await apply()).toMatchObject({ type: 'ok', node: 'n2' });
  expect(nowMs()).toBe(500);
  await apply();
  expect(asked.map(({ name }) => name)).toEqual(['c/0', 'c/0', 'c/1', 'c/1']);
});

test('an overloaded cluster is asked three times, with pauses between', async () => {
  const { apply, asked, nowMs } = scripted([overloaded], [overloaded, written]);

  expect(await apply()).toEqual({ type: 'fail', error: 'n1: overloaded', code: 'overloaded' });
  expect(nowMs()).toBe(750);
  expect(asked.map(({ node }) => node)).toEqual([0, 1, 0]);
  expect(await apply()).toMatchObject({ type: 'ok', node: 'n2' });
});

const times = <Item>(count: number, item: Item): Item[] => Array.from({ length: count }, () => item);

test('after a hundred retries in vain an overloaded cluster is asked once, until ten answers pay for a retry', async () => {
  const { apply, asked } = scripted([...times(151, overloaded), ...times(10, written), overloaded]);
  const askingsOfNext = async () => {
    const before = asked.length;
    await apply();
    return asked.length - before;
  };

  for (const _ of times(50, 0)) expect(await askingsOfNext()).toBe(3);
  expect(await askingsOfNext()).toBe(1);
  for (const _ of times(10, 0)) expect((await apply()).type).toBe('ok');
  expect([await askingsOfNext(), await askingsOfNext()]).toEqual([2, 1]);
});

test('one node that is overloaded for good costs no operation its answer', async () => {
  const { apply } = scripted([overloaded], [written]);

  for (const _ of times(300, 0)) expect(await apply()).toMatchObject({ type: 'ok', node: 'n2' });
});

test('a silent node of an overloaded cluster is waited for, and is followed again once the cluster answers', async () => {
  const { apply } = scripted(
    [...times(100, overloaded), silent, ...times(250, written), silent],
    [...times(50, overloaded), written],
  );
  for (const _ of times(50, 0)) await apply();

  expect(await apply()).toMatchObject({ type: 'info', error: expect.stringContaining('no answer within 1000 ms') });
  for (const _ of times(250, 0)) await apply();
  expect(await apply()).toMatchObject({ type: 'ok', node: 'n2' });
});

test('when no node can have taken it, it surely did not happen', async () => {
  const { apply, nowMs } = scripted([down], [down]);

  expect(await apply()).toMatchObject({ type: 'fail', error: expect.stringContaining('it is down') });
  expect(nowMs()).toBe(1_000);
});

test.each([
  ['lost', [lost]],
  ['silent', [silent]],
] as const)('after one asking that was %s, being refused everywhere else leaves it unknown', async (_, replies) => {
  const { apply } = scripted([...replies, down], [down]);

  expect((await apply()).type).toBe('info');
});

test('a quorum that will never tell is enough: the other node may be dead for good', async () => {
  const gone: Reply = { kind: 'unknown', reason: 'proof-gone', isPast: true };
  const { apply, nowMs } = scripted([down], [gone], [gone], [gone]);

  expect(await apply()).toEqual({ type: 'info', error: 'n4: proof-gone' });
  expect(nowMs()).toBe(0);
});

test('once every node has said that it will never tell, nobody is asked any more', async () => {
  const gone: Reply = { kind: 'unknown', reason: 'proof-gone', isPast: true };
  const { apply, nowMs } = scripted([down, gone], [gone]);

  expect(await apply()).toEqual({ type: 'info', error: 'n1: proof-gone' });
  expect(nowMs()).toBe(50);
  expect(await apply()).toMatchObject({ type: 'info' });
});

test('an identity that has expired surely did not happen, whatever came of earlier askings', async () => {
  const { apply } = scripted([lost], [expired]);

  expect(await apply()).toEqual({ type: 'fail', error: 'expired', node: 'n2' });
});

test('a forged answer is told, and proves nothing', async () => {
  const wire: Wire = { nodes: 1, ask: async () => written, nowMs: () => 0, after: () => () => undefined };
  const check = vi.fn(() => 'No quorum of the cluster signed the certificate.');
  const client = clientOn(wire, { check });

  expect(await client.apply({ f: 'write', key: 'k', value: 'x' }, 1_000)).toEqual({
    type: 'info',
    error: 'forged answer of n1: No quorum of the cluster signed the certificate.',
    code: 'forged-answer',
    node: 'n1',
  });
});

test.each([
  ['an unknown operation', { f: 'append', key: 'k', value: 'x' }, '"append" is no operation of Qflow'],
  ['a value that is no text', { f: 'write', key: 'k', value: 5 }, 'a register holds text or null, not 5'],
  ['a missing key', { f: 'read', value: null }, '"read" names no key'],
])('%s is refused and asked of nobody', async (_, operation, message) => {
  const ask = vi.fn();
  const wire: Wire = { nodes: 1, ask, nowMs: () => 0, after: () => () => undefined };
  const client = clientOn(wire);

  expect(await client.apply(operation, 1_000)).toMatchObject({ type: 'fail', error: expect.stringContaining(message) });
  expect(ask).not.toHaveBeenCalled();
});

test('a client is closed once', () => {
  const onClose = vi.fn();
  const wire: Wire = { nodes: 1, ask: async () => written, nowMs: () => 0, after: () => () => undefined };
  const client = clientOn(wire, { onClose });
  client.close();
  client.close();

  expect(onClose).toHaveBeenCalledOnce();
});

test('a rash client asks two nodes at once for one change, and believes the first refusal of the next', async () => {
  const { apply, asked } = rash([silent, down], [written]);

  expect(await apply()).toEqual({ type: 'ok', value: 'x', node: 'n2' });
  expect(await apply()).toEqual({ type: 'fail', error: 'it is down', node: 'n1' });
  expect(asked).toEqual([
    { node: 0, name: 'c/0' },
    { node: 1, name: 'c/0' },
    { node: 0, name: 'c/1' },
  ]);
});

test('a rash client goes on to the next node when one refuses a read', async () => {
  const { apply, asked } = rash([down], [answer({ kind: 'value', value: 'a', version: 3 })]);

  for (const _ of [0, 1]) expect(await apply('read', null)).toMatchObject({ type: 'ok', node: 'n2' });
  expect(asked.map(({ node }) => node)).toEqual([0, 1, 0, 1]);
});
