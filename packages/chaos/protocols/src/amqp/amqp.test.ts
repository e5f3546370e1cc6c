import { expect, test } from 'vitest';
import { bytesCompliance, play, sides, zeros } from '../compliance/bytes.ts';
import { encode, encodeFrame, frameTypes, HEADER, integer, longString, shortString } from './frames.ts';
import { nameOf } from './shape.ts';

const method = (name: Parameters<typeof encode>[1], ...fields: string[]) =>
  encode(1, name, ...fields).toString('latin1');
const part = (type: number, payload: string) => encodeFrame(type, 1, payload).toString('latin1');
const heartbeat = encodeFrame(frameTypes.heartbeat, 0, '').toString('latin1');
const content =
  part(frameTypes.header, `\0\x3c\0\0${integer(2, 8)}\0\0`) +
  part(frameTypes.body, 'a') +
  heartbeat +
  part(frameTypes.body, 'b');
const publish = (queue: string) => method('basic.publish', zeros(3), shortString(queue), '\0') + content;
const ack = (tag: number, multiple = 0) => method('basic.ack', integer(tag, 8), integer(multiple, 1));
const nack = (tag: number) => method('basic.nack', integer(tag, 8), '\0');
const deliver = (tag: number) => method('basic.deliver', shortString('c'), integer(tag, 8), zeros(3)) + content;
const login = [HEADER, encode(0, 'connection.open-ok', '\0').toString('latin1')];
const confirming = [...login, method('confirm.select', '\x01'), heartbeat];
const consuming = (flags = '\0') => [
  ...login,
  method('basic.consume', zeros(2), shortString('jobs'), '\0', flags, zeros(4)),
  method('basic.consume-ok', shortString('c')),
];

bytesCompliance({
  turns: [...confirming, publish('mails'), ack(1), publish('jobs.17'), ack(2)],
  shapes: ['connect', 'publish mails', 'publish jobs.#'],
  failure: [ack(2), nack(2)],
});

test.each([
  ['hold', ''],
  ['error', ack(1) + nack(2) + ack(3)],
] as const)('%s applies to a publish that shares its confirm with others', (action, confirms) => {
  const turns = [...confirming, ['x', 'y', 'z'].map(publish).join(''), ack(3, 1)];
  expect(play(turns, [3], { action, shape: 'publish y' }).seen[1]).toBe(sides(confirming)[1] + confirms);
});

test('no byte of a held delivery arrives, however it is split', () => {
  for (let size = 1; size < 80; size++) {
    const { tap, seen } = play([...consuming(), '', deliver(1)], [size], { action: 'hold', shape: 'deliver jobs' });
    expect([seen, tap.read()]).toMatchObject([sides(consuming()), { unacknowledged: 1, isQueuedBehind: false }]);
  }
});

test.each([
  ['an ack', [ack(2)], 2],
  ['a nack', [nack(2)], 2],
  ['a reject that requeues', [method('basic.reject', integer(2, 8), '\x01')], 2],
  ['an ack of several', [ack(2, 1)], 1],
  ['an ack of all', [ack(0, 1)], 0],
  ['an uncommitted ack', [method('tx.select') + ack(2)], 3],
  ['the close of the channel', ['', method('channel.close')], 0],
])('counts the unacknowledged of three deliveries after %s', (_, turns, left) => {
  const { tap } = play([...consuming(), '', [1, 2, 3].map(deliver).join(''), ...turns], [5]);
  expect(tap.read().unacknowledged).toBe(left);
});

test('a held ack ends only at its release', () => {
  const { tap } = play([...consuming(), '', deliver(1), ack(1)], [5], { action: 'hold-request', shape: 'ack jobs' });
  expect(tap.read().unacknowledged).toBe(1);
  tap.release('deliver');
  expect(tap.read()).toMatchObject({ unacknowledged: 0, ended: [{ shape: 'ack jobs', isDurable: true }] });
});

test('a delivery that needs no ack is durable', () => {
  const { unacknowledged, ended } = play([...consuming('\x02'), '', deliver(1)], [5]).tap.read();
  expect([unacknowledged, ended.at(-1)]).toMatchObject([0, { shape: 'deliver jobs', isDurable: true }]);
});

test('generated queues have one name', () => {
  expect(nameOf('amq.gen-abcdefgh')).toBe(nameOf('amq.gen-Jz_7Y20BRgKO'));
});

test.each([
  [['x-message-ttl', 'x-dead-letter-exchange'], 'waiting'],
  [['x-dead-letter-exchange'], undefined],
])('a queue with %j delays the messages to it and to its binding: %s', (keys, queue) => {
  const route = shortString('events') + shortString('held');
  const calls = [
    method(
      'queue.declare',
      zeros(2),
      shortString('waiting'),
      '\x10',
      longString(keys.map((key) => `${shortString(key)}V`).join('')),
    ),
    method('queue.bind', zeros(2), shortString('waiting'), route, '\x01', zeros(4)),
    publish('waiting'),
    method('basic.publish', zeros(2), route, '\0') + content,
    publish('mails'),
  ];
  const { ended } = play([...login, calls.join('')], [5]).tap.read();

  expect(ended.slice(-3).map(({ delayedIn }) => delayedIn)).toEqual([queue, queue, undefined]);
});
