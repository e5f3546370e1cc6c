import type { MessageRule } from '@qflow/core';
import type { HostPorts } from '@qflow/engine-host';
import type { Clock, NetworkListener } from '@qflow/ports';
import { expect, test } from 'vitest';
import { steeredNetwork } from './steered-network.ts';

const clock: Clock = {
  monotonicMs: () => performance.now(),
  calendarMs: () => Date.now(),
  after(delayMs, action) {
    const timer = setTimeout(action, delayMs);
    return { cancel: () => clearTimeout(timer) };
  },
};

/** A network that gives every message back to who sent it, in order. */
function echoing() {
  const left: Uint8Array[] = [];
  let listener: NetworkListener | undefined;
  const network: HostPorts['network'] = {
    port: 1,
    closed: Promise.resolve(),
    flushed: async () => true,
    connected: () => [1],
    waiting: () => ({ consensus: 0, requests: 0, bulk: 0 }),
    send(to, message) {
      left.push(message);
      listener?.onMessage(to, message);
    },
    listen(given) {
      listener = given;
    },
    close() {},
  };
  const heard: Uint8Array[] = [];
  const steered = steeredNetwork(network, clock);
  steered.listen({ onMessage: (_, message) => heard.push(message), onConnected() {}, onDisconnected() {} });
  return { steered, left, heard };
}

const rule = (kind: MessageRule['kind'], more: Partial<MessageRule> = {}): MessageRule => ({
  id: 'rule-1',
  to: 1,
  seed: 7,
  kind,
  share: 0.5,
  byMs: 5,
  ...more,
});
const numbered = (number: number): Uint8Array => Uint8Array.of(1, number);
const few = { probe: 1, to: [1], count: 40, everyMs: 0, bytes: 0 };

test('a port without rules passes everything on as it is', () => {
  const { steered, heard } = echoing();
  for (let number = 0; number < 20; number += 1) steered.send(1, numbered(number));

  expect(heard).toEqual(Array.from({ length: 20 }, (_, number) => numbered(number)));
});

test('the seed decides which messages are lost', () => {
  const [one, other] = [echoing(), echoing()];
  for (const { steered } of [one, other]) {
    steered.rule([rule('loss')]);
    for (let number = 0; number < 100; number += 1) steered.send(1, numbered(number));
  }

  expect(one.heard).toEqual(other.heard);
  expect(one.heard.length).toBeGreaterThan(25);
  expect(one.heard.length).toBeLessThan(75);
  expect(one.steered.count()).toMatchObject([{ messages: 100, bytes: 200, effects: 100 - one.heard.length }]);
});

test('a rule may hit only messages that begin with certain bytes, and probes', async () => {
  const { steered, heard } = echoing();
  steered.rule([rule('loss', { share: 1, only: [2, 3] })]);
  for (const first of [1, 2, 3, 4]) steered.send(1, Uint8Array.of(first, 9));
  await steered.probe(few);

  expect(heard).toEqual([Uint8Array.of(1, 9), Uint8Array.of(4, 9)]);
  expect(steered.probed(few.probe)).toEqual([]);
});

test('a rule is about one peer', () => {
  const { steered, heard } = echoing();
  steered.rule([rule('loss', { share: 1 })]);
  steered.send(1, numbered(1));
  steered.send(2, numbered(2));

  expect(heard).toEqual([numbered(2)]);
});

test('one bit of a message is flipped, and the sender’s bytes stay as they are', () => {
  const { steered, heard } = echoing();
  steered.rule([rule('corruption', { share: 1 })]);
  const sent = new Uint8Array(16).fill(1);
  steered.send(1, sent);

  const flipped = [...heard[0]!].map((byte, place) => byte ^ sent[place]!).filter((bits) => bits !== 0);
  expect(flipped.map((bits) => Math.log2(bits) % 1)).toEqual([0]);
  expect(sent).toEqual(new Uint8Array(16).fill(1));
});

test('what is held goes on when its rule is taken away', () => {
  const { steered, heard } = echoing();
  steered.rule([rule('reordering', { share: 1, byMs: 60_000 })]);
  for (let number = 0; number < 10; number += 1) steered.send(1, numbered(number));
  expect([heard.length, steered.count()[0]?.heldBytes]).toEqual([0, 20]);
  steered.rule([]);

  expect(heard).toHaveLength(10);
});

test.each([
  ['loss', { doubled: 0, overtaken: 0 }],
  ['corruption', { doubled: 0, overtaken: 0 }],
] as const)('a probe does not see what falls to %s', async (kind, also) => {
  const { steered } = echoing();
  steered.rule([rule(kind)]);
  await steered.probe(few);
  const [probed] = steered.probed(1);

  expect(probed).toMatchObject({ from: 1, ...also });
  expect(probed!.delaysMs.length).toBeLessThan(40);
});

test('a probe sees what is doubled', async () => {
  const { steered } = echoing();
  steered.rule([rule('duplication')]);
  await steered.probe(few);

  expect(steered.probed(1)[0]!.delaysMs).toHaveLength(40);
  expect(steered.probed(1)[0]!.doubled).toBe(steered.count()[0]!.effects);
});

test('a probe sees what is overtaken', async () => {
  const { steered } = echoing();
  steered.rule([rule('reordering', { byMs: 30 })]);
  await steered.probe(few);
  steered.rule([]);

  expect(steered.probed(1)[0]!.delaysMs).toHaveLength(40);
  expect(steered.probed(1)[0]!.overtaken).toBeGreaterThan(0);
});

test('no probe reaches the node', async () => {
  const { steered, heard } = echoing();
  await steered.probe({ ...few, bytes: 100 });

  expect(heard).toEqual([]);
  expect(steered.probed(1)).toMatchObject([{ from: 1, doubled: 0, overtaken: 0 }]);
  expect(steered.probed(2)).toEqual([]);
});
