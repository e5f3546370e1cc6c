import type { Json } from '@qflow/checkers';
import { deliveredInTime } from '@qflow/suites';
import { type At, end, faultEvent, historyAt, invoke, phase, said } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { carriesLittle } from './carries-little.ts';

const inOrder = (events: readonly At[]) => historyAt(...events.toSorted(([one], [other]) => one - other));

interface Told {
  /** So long after it was published, each of the events is read at the other node. */
  readonly takesMs: (event: number) => number;
  readonly readsEveryMs?: number;
  readonly more?: readonly At[];
}

/** `n1` publishes 200 events, one every 10 ms, and a client reads at `n2`. */
function told({ takesMs, readsEveryMs = 50, more = [] }: Told) {
  const events: At[] = [[0, phase('harm')], ...more];
  const due: number[] = [];
  for (let event = 0; event < 200; event += 1) {
    const atMs = 1_000 + 10 * event;
    const publish = { f: 'publish', value: `e${event}`, node: 'n1' };
    events.push([atMs, invoke(1, publish)], [atMs, end(1, 'ok', publish)]);
    // What follows from an event is not delivered before it.
    due.push(Math.max(atMs + takesMs(event), due.at(-1) ?? 0));
  }
  let place = 0;
  for (let atMs = 1_000; atMs < 9_000; atMs += readsEveryMs) {
    const read: Json[] = [];
    for (; place < due.length && due[place]! <= atMs; place += 1) {
      read.push({ place: place + 1, id: `e${place}`, sender: '0-a', clock: {} });
    }
    const asked = { f: 'deliveries', node: 'n2' };
    events.push([atMs, invoke(2, asked)], [atMs, end(2, 'ok', { ...asked, value: read })]);
  }
  return inOrder(events);
}

const inTime = deliveredInTime({ withinMs: 2_000, share: 0.99 });

test('passes when what was published is read elsewhere in time', () => {
  expect(inTime.check(told({ takesMs: () => 500 }))).toMatchObject({
    verdict: 'pass',
    measured: [{ pairs: 200, late: 0, inTime: 1 }],
  });
});

test('fails when more than a few take longer, and names them', () => {
  const history = told({ takesMs: (event) => (event >= 190 ? 3_000 : 500) });

  expect(inTime.check(history)).toMatchObject({
    verdict: 'fail',
    reason: '10 of 200 deliveries took longer than 2000 ms, and 99 % may not',
    evidence: expect.arrayContaining([expect.objectContaining({ event: 'e190', publisher: 'n1', node: 'n2' })]),
  });
});

test('fails when events are never delivered', () => {
  expect(inTime.check(told({ takesMs: (event) => (event >= 100 ? 1e9 : 500) }))).toMatchObject({ verdict: 'fail' });
});

test('counts no time in which a node was not heard of', () => {
  // Between two of its answers a node may have stood still: two seconds of its time are twenty of them.
  expect(inTime.check(told({ takesMs: () => 3_000, readsEveryMs: 250 }))).toMatchObject({ verdict: 'pass' });
});

test.each(['n1', 'n2'])('leaves out what was on its way while %s was killed', (node) => {
  const killed: At = [3_100, faultEvent('processes.kill', 'invoked', { node })];

  expect(inTime.check(told({ takesMs: () => 3_000, more: [killed] }))).toMatchObject({
    verdict: 'inconclusive',
    reason: expect.stringContaining('could be judged'),
  });
});

const sent = (atMs: number, node: string, sentBytes: number): At => [atMs, said(node, 'traffic', { sentBytes })];
const publish = { f: 'publish', value: 'x'.repeat(100), node: 'n1' };
const published: At[] = [
  [10, invoke(1, publish)],
  [11, end(1, 'ok', publish)],
];

test('counts how often the links carry what is published, for each receiver', () => {
  const [before, after] = [
    [sent(1, 'n1', 1_000), sent(1, 'n2', 0), sent(1, 'n3', 0)],
    [sent(20, 'n2', 0), sent(20, 'n3', 100)],
  ];
  const history = (bytes: number) => historyAt(...before, ...published, sent(20, 'n1', 1_000 + bytes), ...after);

  expect(carriesLittle({ copies: 3 }).check(history(300))).toMatchObject({
    verdict: 'pass',
    measured: [{ copies: 2 }],
  });
  expect(carriesLittle({ copies: 3 }).check(history(900))).toMatchObject({
    verdict: 'fail',
    reason: 'the links carried 5.0 times what was published for each receiver, allowed are 3',
  });
});

test.each([
  ['nobody counts what links carry', historyAt(...published)],
  ['nothing was published', historyAt(sent(1, 'n1', 0), sent(1, 'n2', 0), sent(2, 'n1', 0), sent(2, 'n2', 0))],
])('cannot say what the links carry when %s', (_, history) => {
  expect(carriesLittle({ copies: 3 }).check(history)).toMatchObject({ verdict: 'inconclusive' });
});
