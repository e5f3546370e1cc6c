import type { Outcome } from '@qflow/core';
import { createWorld } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { believing, eitherOf, ofEither } from './rash.ts';
import type { Reply, Wire } from './wire.ts';

const request = {
  client: 'c',
  sequence: 0,
  expiresAfterView: 9,
  operation: { kind: 'write', key: 'k', value: 'v' },
} as const;
const written: Reply = { kind: 'answer', result: { kind: 'written', version: 1 }, proof: {} as never };
const refused: Reply = { kind: 'refused', reason: 'storage-failed', forGood: false };
const lost: Reply = { kind: 'unknown', reason: 'ECONNRESET' };

/** A believing client, in virtual time, whose nodes reply when the test has them. */
function believer() {
  const world = createWorld({ seed: 1, nodes: 1 });
  const askings: { readonly node: number; readonly atMs: number; reply(reply: Reply): void }[] = [];
  const under: Pick<Wire, 'ask' | 'after'> = {
    ask: (node) => new Promise((reply) => askings.push({ node, atMs: world.clock.monotonicMs(), reply })),
    after(delayMs, action) {
      const timer = world.clock.after(delayMs, action);
      return () => timer.cancel();
    },
  };
  const wire = believing(under as Wire);
  const giving = new AbortController();
  return {
    askings,
    giving,
    ask: (node: number) => wire.ask(node, request, giving),
    runUntil: (untilMs: number) => world.run({ untilMs }),
  };
}

test('a believing client takes the refusal of its first node for the last word, and asks no more', async () => {
  const { ask, askings, runUntil } = believer();
  const reply = ask(0);
  askings[0]!.reply(refused);

  expect(await reply).toEqual({ ...refused, forGood: true });
  runUntil(10_000);
  expect(askings).toHaveLength(1);
});

test('it asks a silent node again, later each time, until it is given up', () => {
  const { ask, askings, giving, runUntil } = believer();
  void ask(2);
  runUntil(2_500);
  giving.abort();
  runUntil(10_000);

  expect(askings).toMatchObject([0, 300, 900, 2_100].map((atMs) => ({ node: 2, atMs })));
});

test.each([written, lost])('it takes a reply of the kind $kind to an earlier asking as it is', async (late) => {
  const { ask, askings, runUntil } = believer();
  const reply = ask(0);
  runUntil(300);
  askings[0]!.reply(late);

  expect(await reply).toEqual(late);
  runUntil(10_000);
  expect(askings).toHaveLength(2);
});

test('it believes the refusal of a repeat, though the first asking is still open', async () => {
  const { ask, askings, runUntil } = believer();
  const reply = ask(0);
  runUntil(300);
  askings[1]!.reply(refused);

  expect(await reply).toEqual({ ...refused, forGood: true });
});

test('it does not believe the refusal of an earlier asking while the node may take a later one', async () => {
  const { ask, askings, runUntil } = believer();
  const reply = ask(0);
  runUntil(300);
  askings[0]!.reply(refused);
  askings[1]!.reply(written);

  expect(await reply).toEqual(written);
});

test('it believes no refusal once a second node has been asked, which it asks only once', async () => {
  const { ask, askings, runUntil } = believer();
  const replies = [ask(0), ask(1)];
  runUntil(300);
  expect(askings.map(({ node }) => node)).toEqual([0, 1, 0]);
  for (const asking of askings) asking.reply(refused);

  expect(await Promise.all(replies)).toEqual([refused, refused]);
});

const outcomes = {
  done: { type: 'ok', value: 'v' },
  mismatched: { type: 'fail', error: 'mismatch' },
  refused: { type: 'fail', error: 'name-taken' },
  unknown: { type: 'info', error: 'no answer' },
} as const satisfies Record<string, Outcome>;

test.each([
  ['done', 'refused', 'done'],
  ['done', 'unknown', 'done'],
  ['done', 'open', 'done'],
  ['mismatched', 'unknown', 'mismatched'],
  ['mismatched', 'open', 'mismatched'],
  ['refused', 'unknown', 'unknown'],
  ['refused', 'refused', 'refused'],
] as const)('where one twin is %s and the other %s, the operation is %s', async (one, other, whole) => {
  const twin = (name: keyof typeof outcomes | 'open'): Promise<Outcome> =>
    name === 'open' ? new Promise(() => undefined) : Promise.resolve(outcomes[name]);

  expect(await eitherOf([twin(one), twin(other)])).toEqual(outcomes[whole]);
  expect(await eitherOf([twin(other), twin(one)])).toEqual(outcomes[whole]);
});

test('a proof of either twin holds for both, and no other does', () => {
  const twinOf = (expiresAfterView: number) =>
    ({ client: 'c', sequence: 0, expiresAfterView, operation: { kind: 'read', key: 'k' } }) as const;
  const twins = [twinOf(1), twinOf(2)] as const;
  const judged = (proved: number) =>
    twins.map((twin) =>
      ofEither(({ expiresAfterView }) => (expiresAfterView === proved ? null : 'forged'), twins)(
        twin,
        { kind: 'expired' },
        null as never,
      ),
    );

  expect([1, 2, 3].map(judged)).toEqual([
    [null, null],
    [null, null],
    ['forged', 'forged'],
  ]);
});
