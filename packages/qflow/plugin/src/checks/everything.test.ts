import { convergence, type Json, linearizable } from '@qflow/checkers';
import { onPresentDisks } from '@qflow/suites';
import { type At, end, faultEvent, historyAt, invoke, phase, said } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { about } from './about.ts';
import { readsGoForward } from './documents/reads-go-forward.ts';
import { executionsAnswer } from './flows/executions-answer.ts';
import { nothingLeftUndone } from './flows/nothing-left-undone.ts';
import { runsLatestVersion } from './flows/runs-latest-version.ts';
import { versionsAnswer } from './ledger/versions-answer.ts';
import { nobodyWaits } from './liveness/nobody-waits.ts';
import { knowsWhoIsGone } from './peers/knows-who-is-gone.ts';
import { copiesAsPinned } from './storage/copies-as-pinned.ts';

const answered = (...answers: readonly (readonly [f: string, status: string])[]) =>
  executionsAnswer().check(
    historyAt(
      ...answers.flatMap(([f, value], place): At[] => [
        [place * 10, invoke(1, { f, key: 'm1' })],
        [place * 10 + 5, end(1, 'ok', { f, key: 'm1', value })],
      ]),
    ),
  ).verdict;

test('an execution does what it is told, and may end by itself', () => {
  expect(answered(['pause', 'paused'], ['inspect', 'paused'], ['resume', 'running'], ['inspect', 'completed'])).toBe(
    'pass',
  );
  expect(answered(['abort', 'aborted'], ['inspect', 'aborted'], ['resume', 'refused'])).toBe('pass');
  expect(answered(['pause', 'refused'], ['inspect', 'completed'], ['abort', 'refused'])).toBe('pass');
});

test('one that has ended stays so, and one that is paused stands still', () => {
  expect(answered(['inspect', 'completed'], ['resume', 'running'])).toBe('fail');
  expect(answered(['pause', 'paused'], ['inspect', 'completed'])).toBe('fail');
  expect(answered(['abort', 'aborted'], ['inspect', 'running'])).toBe('fail');
  expect(answered(['pause', 'refused'], ['inspect', 'running'])).toBe('fail');
});

const waits = (fromMs: number, toMs: number) =>
  nobodyWaits({ withinMs: 1_000 }).check(
    historyAt(
      [0, phase('baseline')],
      ...(
        [
          [fromMs, invoke(1)],
          [5_000, faultEvent('processes.kill', 'invoked', { node: 'n1' })],
          [9_000, phase('recovery')],
        ] as At[]
      ).sort(([one], [other]) => one - other),
      [toMs, end(1, 'ok')],
    ),
  ).verdict;

test('whoever waits for long is counted only for the time without harm', () => {
  expect(waits(5_500, 9_900)).toBe('pass');
  expect(waits(5_500, 10_100)).toBe('fail');
  expect(waits(3_000, 9_500)).toBe('fail');
});

test('whoever stands in line waits only for as long as the line stands still', () => {
  const last = (toMs: number, f = 'lock') =>
    nobodyWaits({ withinMs: 1_000, inLine: ['lock'] }).check(
      historyAt(
        [0, phase('baseline')],
        [10, invoke(1, { f, key: 'k' })],
        [20, invoke(2, { f, key: 'k' })],
        [900, end(1, 'ok', { f, key: 'k' })],
        [toMs, end(2, 'ok', { f, key: 'k' })],
      ),
    ).verdict;

  expect([last(1_800), last(2_000), last(1_800, 'write')]).toEqual(['pass', 'fail', 'fail']);
});

const links = (goneMs: number, ...to: readonly string[]) =>
  knowsWhoIsGone({ withinMs: 2_000 }).check(
    historyAt(
      [0, said('n2', 'started')],
      [goneMs, faultEvent('processes.kill', 'invoked', { node: 'n2' })],
      [5_000, said('n1', 'links', { to, condition: 'voting' })],
      [6_000, said('n2', 'started')],
      [9_000, said('n1', 'links', { to: ['n2'], condition: 'voting' })],
    ),
  ).verdict;

test('a peer that has been gone for long is linked to nobody', () => {
  expect(links(1_000, 'n3')).toBe('pass');
  expect(links(1_000, 'n2', 'n3')).toBe('fail');
  expect(links(4_000, 'n2', 'n3')).toBe('inconclusive');
});

test.each([
  ['n3', 'pass'],
  ['n4', 'fail'],
])('a replica that differs counts until its disk is emptied; that of %s is: %s', (emptied, verdict) => {
  const replica = (node: string, state: string) => said(node, 'replica', { delivered: state, digest: state });
  const history = historyAt(
    [1, replica('n1', 'a')],
    [2, replica('n2', 'a')],
    [3, replica('n3', 'b')],
    [4, faultEvent('disks.wipe', 'invoked', { node: emptied })],
  );

  expect(onPresentDisks(convergence()).check(history).verdict).toBe(verdict);
});

test('a check that is about one subject does not see what was asked about the others', () => {
  const history = historyAt(
    [0, invoke(1, { key: 'r1' })],
    [1, end(1, 'ok', { key: 'r1' })],
    [2, invoke(1, { key: 's1' })],
    [3, end(1, 'ok', { key: 's1', value: 'never written' })],
  );

  expect(about('registers', linearizable()).check(history).verdict).toBe('pass');
  expect(about('flags', linearizable()).check(history).verdict).toBe('fail');
});

test.each([
  [500, 'fail'],
  [4_900, 'inconclusive'],
])('a node that was paused until %i ms, and counts a dead peer at 5,000: %s', (healedMs, verdict) => {
  const history = historyAt(
    [100, faultEvent('pause', 'proved', { nodes: ['n1'] })],
    [200, faultEvent('processes.kill', 'invoked', { node: 'n2' })],
    [healedMs, faultEvent('pause', 'healed', { nodes: ['n1'] })],
    [5_000, said('n1', 'links', { to: ['n2'], condition: 'voting' })],
  );

  expect(knowsWhoIsGone({ withinMs: 2_000 }).check(history).verdict).toBe(verdict);
});

test.each([
  ['disks.free', 'fail'],
  ['processes.resume', 'inconclusive'],
])('a node that counts a dead peer soon after %s: %s', (done, verdict) => {
  const history = historyAt(
    [1_000, faultEvent('processes.kill', 'invoked', { node: 'n2' })],
    [4_500, faultEvent(done, 'invoked', { node: 'n1' })],
    [5_000, said('n1', 'links', { to: ['n2'], condition: 'voting' })],
  );

  expect(knowsWhoIsGone({ withinMs: 2_000 }).check(history).verdict).toBe(verdict);
});

/** One operation that is answered within 5 ms. */
const done = (atMs: number, f: string, key: string, value: Json, answer: Json): At[] => [
  [atMs, invoke(1, { f, key, value })],
  [atMs + 5, end(1, 'ok', { f, key, value: answer })],
];

test.each<[string, Json, Json, string]>([
  ['look', null, { value: null, version: 2 }, 'pass'],
  ['look', null, { value: null, version: 0 }, 'fail'],
  ['put-if-version', { version: 0, value: 'off' }, { conflict: 2 }, 'pass'],
  ['put-if-version', { version: 0, value: 'off' }, { written: 3 }, 'fail'],
  ['put-if-value', { expected: null, value: 'off' }, { written: 3 }, 'pass'],
  ['put-if-value', { expected: 'on', value: 'off' }, { written: 3 }, 'fail'],
])('a register was filled and emptied; %s of %j is answered with %j: %s', (f, value, answer, verdict) => {
  const history = historyAt(
    ...done(0, 'put', 's', { value: 'on' }, { written: 1 }),
    ...done(10, 'put', 's', { value: null }, { written: 2 }),
    ...done(20, f, 's', value, answer),
  );

  expect(versionsAnswer().check(history).verdict).toBe(verdict);
});

test.each([
  ['second', 20, 'pass'],
  ['first', 20, 'fail'],
  ['first', 12, 'pass'],
])(
  'an execution runs the %s version, and was asked for at %i while the second was made from 10 to 15: %s',
  (version, atMs, verdict) => {
    const events: At[] = [
      ...done(0, 'create', 'f', null, 'first'),
      ...done(10, 'create', 'f', null, 'second'),
      [atMs, invoke(2, { f: 'start' })],
      [30, said('n1', 'execution-started', { execution: 'e', version })],
      [31, end(2, 'ok', { f: 'start', value: 'e' })],
    ];

    expect(runsLatestVersion().check(historyAt(...events.sort(([one], [other]) => one - other))).verdict).toBe(verdict);
  },
);

test.each([
  ['m1.a m1.b m1.c ', 'inspect', 2_000, 'pass'],
  ['m1.a ', 'inspect', 2_000, 'fail'],
  ['m1.a ', 'pause', 2_000, 'inconclusive'],
  ['m1.a ', 'inspect', 200, 'inconclusive'],
])('a log holds "%s" after %s, when it is read at %i: %s', (log, control, readMs, verdict) => {
  const history = historyAt(
    ...done(0, 'start', 'f', { mark: 'm1', log: 'log-1' }, 'e'),
    ...done(10, control, 'm1', null, 'running'),
    [100, phase('final-reads')],
    ...done(readMs, 'read', 'log-1', null, log),
  );

  expect(nothingLeftUndone({ afterMs: 1_000 }).check(history).verdict).toBe(verdict);
});

test.each([
  [0, 'pass'],
  [1, 'fail'],
])('the only execution is over, and %i get an event: %s', (executions, verdict) => {
  const history = historyAt(
    ...done(0, 'start', 'f', { mark: 'm1', log: 'log-1' }, 'e'),
    [100, phase('final-reads')],
    ...done(2_000, 'read', 'log-1', null, 'm1.a m1.b m1.c '),
    ...done(2_010, 'signal', 'marked', null, executions),
  );

  expect(nothingLeftUndone({ afterMs: 1_000 }).check(history).verdict).toBe(verdict);
});

test.each([
  [[['kept'], ['kept'], [], []], 'pass'],
  [[['kept'], [], [], []], 'fail'],
  [[['kept'], ['kept'], ['passing'], []], 'fail'],
  [[['kept'], ['kept'], [], [], [], [], []], 'fail'],
  [[], 'inconclusive'],
])('one block is kept, another was pinned for a while, and disks hold %j: %s', (disks, verdict) => {
  const history = historyAt(
    ...done(0, 'keep', 'b1', null, 'kept'),
    ...done(10, 'pin', 'p1', 'b1', 'passing'),
    ...done(20, 'unpin', 'p1', null, 'passing'),
    ...disks.map((names, place): At => [100, said(`n${place + 1}`, 'blocks-on-disk', names)]),
  );

  expect(copiesAsPinned().check(history).verdict).toBe(verdict);
});

test.each<[string, Json, Json, string, string]>([
  ['title', 't1', 't2', 'n2', 'pass'],
  ['title', 't1', null, 'n2', 'fail'],
  ['title', 't1', null, 'n1', 'inconclusive'],
  ['entries', ['e1', 'removed'], ['e1', 'e2'], 'n2', 'pass'],
  ['entries', ['e1'], ['e2'], 'n2', 'fail'],
])('n1 answers %s with %j, then with %j, and %s starts anew in between: %s', (f, first, second, restarted, verdict) => {
  const read = (atMs: number, value: Json): At[] => [
    [atMs, invoke(1, { f })],
    [atMs + 1, end(1, 'ok', { f, value, node: 'n1' })],
  ];
  const history = historyAt(
    ...read(0, first),
    ...done(10, 'remove', 'k', 'removed', 'removed'),
    [20, said(restarted, 'started')],
    ...read(30, second),
  );

  expect(readsGoForward().check(history).verdict).toBe(verdict);
});
