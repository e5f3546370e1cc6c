import { type At, end, faultEvent, historyAt, invoke, said } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { disksKeepPace } from '../storage/disks-keep-pace.ts';
import { livingAgree } from './living-agree.ts';
import { nobodyWaits } from './nobody-waits.ts';

const inOrder = (...lines: readonly At[]) => historyAt(...lines.toSorted(([one], [other]) => one - other));
const harm = (f: string, fromMs: number, toMs: number, ...nodes: readonly string[]): At[] => [
  [fromMs, faultEvent(f, 'proved', { nodes, tolerated: 1 })],
  [toMs, faultEvent(f, 'healed', { nodes })],
];
const oneDead = harm('crash', 1_000, 9_000, 'n4');

test.each<[string, string, At[]]>([
  ['one node is dead', 'fail', oneDead],
  ['two are', 'pass', [...oneDead, ...harm('crash', 1_100, 8_900, 'n3')]],
  ['links are harmed, too', 'inconclusive', [...harm('latency', 900, 9_100), ...oneDead]],
  ['links were harmed long before', 'fail', [...harm('latency', 900, 2_000), ...oneDead]],
  [
    'another one has lost its disk',
    'inconclusive',
    [[500, faultEvent('disks.wipe', 'invoked', { node: 'n1' })], ...oneDead],
  ],
])('whoever waits for long while %s: %s', (_, verdict, faultEvents) => {
  const history = inOrder(...faultEvents, [1_500, invoke(1)], [9_500, end(1, 'ok')]);

  expect(nobodyWaits({ withinMs: 3_000 }).check(history).verdict).toBe(verdict);
});

const kept: At[] = [
  [100, invoke(1, { f: 'keep', key: 'b1' })],
  [200, end(1, 'ok', { f: 'keep', key: 'b1', value: 'cid' })],
];
const level = { documents: 'd', delivered: 'e', blocks: ['cid'], of: 4 };

test.each([
  [8_000, {}, 'pass'],
  [8_000, { documents: 'other' }, 'fail'],
  [8_000, { delivered: null }, 'fail'],
  [8_000, { blocks: [] }, 'fail'],
  [2_000, { documents: 'other' }, 'inconclusive'],
])('a living node that at %i ms differs by %j: %s', (atMs, differs, verdict) => {
  const history = inOrder(
    ...kept,
    ...oneDead,
    [atMs, said('n1', 'standing', level)],
    [atMs, said('n2', 'standing', { ...level, ...differs })],
  );

  expect(livingAgree({ withinMs: 3_000 }).check(history).verdict).toBe(verdict);
});

test.each<[string, string, At[]]>([
  ['starts from it', 'pass', [[300, said('n1', 'started', { height: 10 })]]],
  ['starts before it', 'fail', [[300, said('n1', 'started', { height: 9 })]]],
  ['starts in another epoch', 'pass', [[300, said('n1', 'started', { epoch: 1, height: 0 })]]],
  [
    'starts on an empty disk',
    'pass',
    [
      [200, faultEvent('disks.wipe', 'invoked', { node: 'n1' })],
      [300, said('n1', 'started', { height: 0 })],
    ],
  ],
])('a node that wrote a snapshot and %s: %s', (_, verdict, later) => {
  const history = inOrder([100, said('n1', 'snapshot-taken', { height: 10 })], ...later);

  expect(disksKeepPace().check(history).verdict).toBe(verdict);
});

test.each([
  [0, 1, 'fail'],
  [1, 0, 'pass'],
  [4, 0, 'fail'],
])(
  'a node that began an epoch, wrote %i snapshots, and starts from nothing in epoch %i: %s',
  (count, epoch, verdict) => {
    const history = inOrder(
      [50, said('n2', 'snapshot-taken', { height: 5 })],
      [100, said('n1', 'epoch-begun', { epoch: 1, height: 10, hasState: true })],
      ...Array.from(
        { length: count },
        (_, place): At => [200, said('n1', 'snapshot-taken', { epoch: 1, height: 10 + place })],
      ),
      [300, said('n1', 'started', { epoch, height: 0 })],
    );

    expect(disksKeepPace().check(history).verdict).toBe(verdict);
  },
);

test.each([
  ['snapshot-taken', 'pass'],
  ['snapshot-failed', 'pass'],
  ['vote', 'fail'],
])('a node that says %s whenever its peer writes a snapshot: %s', (event, verdict) => {
  const lines = [1, 2, 3, 4, 5, 6].flatMap((height): At[] => [
    [height * 1_000, said('n1', 'finalized', { height })],
    [height * 1_000 + 1, said('n1', event, { height })],
    [height * 1_000 + 2, said('n2', 'snapshot-taken', { height })],
  ]);

  expect(disksKeepPace().check(inOrder(...lines)).verdict).toBe(verdict);
});
