import type { Json } from '@qflow/checkers';
import { type At, end, faultEvent, historyAt, invoke, phase, said } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { holdsOut } from './holds-out.ts';

const lookedAtMs = 20_000;
let processes = 0;

/** A read by a process of its own: one with an error fails. */
function read(
  node: string,
  f: string,
  key: string,
  answer: { value?: Json; error?: string; code?: string },
  atMs = lookedAtMs,
): At[] {
  processes += 1;
  return [
    [atMs, invoke(processes, { f, key, node })],
    [atMs, end(processes, answer.error === undefined ? 'ok' : 'fail', { f, key, node, ...answer })],
  ];
}

interface PermanentFault {
  readonly before?: readonly At[];
  /** How far n2 has come. */
  readonly height?: number;
  readonly sick?: readonly string[];
  readonly after?: readonly At[];
}

function judged({ before = [], height = 9, sick = ['n4'], after = [] }: PermanentFault) {
  const look = { height: 9, reached: 9, waitedMs: 60_000, sick, tolerated: 1 };
  return holdsOut().check(
    historyAt(
      [0, phase('harm')],
      ...before,
      [lookedAtMs, said('n1', 'besieged', look)],
      [lookedAtMs, said('n2', 'besieged', { ...look, height })],
      ...after,
    ),
  );
}

const served = read('n2', 'read', 'k', { value: 'v' });
const unserved = (f = 'read', error = 'no-quorum', atMs = lookedAtMs) =>
  read('n2', f, 'k', { error, code: error }, atMs);
const shown = (f: string, one: Json, other: Json): At[] => [
  ...read('n1', f, 'd', { value: one }),
  ...read('n2', f, 'd', { value: other }),
];
const differing = shown('entries', ['a'], []);
const spoiled = (f: string, node: string): At[] => [[1_000, faultEvent(f, 'invoked', { node })]];
const received = (atMs: number): At[] => [[atMs, said('n2', 'document-received', { document: 'd' })]];

test('without a permanent-fault run there is nothing to judge', () => {
  expect(holdsOut().check(historyAt([0, phase('harm')], ...unserved())).verdict).toBe('inconclusive');
});

test('healthy nodes that catch up, agree and answer hold out', () => {
  const after = [...shown('entries', ['a'], ['a']), ...shown('title', 't', 't'), ...served];

  expect(judged({ height: 10, after })).toEqual({ verdict: 'pass', measured: [{ agreed: 4, reads: 5 }] });
});

test.each<[string, PermanentFault]>([
  ['n1 and n2 did not come to agree on d while only n4 was faulty', { after: differing }],
  ['n1 and n2 did not come to agree on d while no node was faulty', { sick: [], after: shown('title', 't', null) }],
  ['n2 did not catch up to height 9 in 60000 ms while only n4 was faulty', { height: 8 }],
  ['n2 did not serve "read" of k while only n4 was faulty: no-quorum', { after: unserved() }],
])('it fails with "%s"', (reason, scenario) => {
  expect(judged(scenario)).toMatchObject({ verdict: 'fail', reason });
});

test.each<[string, string, PermanentFault]>([
  [
    'that are other documents',
    'pass',
    { after: [...differing.slice(0, 2), ...read('n2', 'entries', 'e', { value: [] })] },
  ],
  ['at a sick node', 'pass', { after: [...differing.slice(0, 2), ...read('n4', 'entries', 'd', { value: [] })] }],
  ['only at the first attempt', 'pass', { after: [...differing, ...read('n2', 'entries', 'd', { value: ['a'] })] }],
  ['while they are still on their way', 'pass', { before: received(lookedAtMs - 4_000), after: differing }],
  ['long after the last one came', 'fail', { before: received(lookedAtMs - 6_000), after: differing }],
  ['though one comes after the look', 'fail', { after: [...received(lookedAtMs), ...differing] }],
  ['while too many nodes are faulty', 'fail', { before: spoiled('disks.wipe', 'n1'), after: differing }],
])('documents that differ %s: %s', (_, verdict, scenario) => {
  expect(judged(scenario).verdict).toBe(verdict);
});

test.each<[string, string, PermanentFault]>([
  ['before the look', 'pass', { before: unserved('read', 'no-quorum', 1_000) }],
  ['after the harm', 'pass', { after: [[lookedAtMs, phase('final-reads')], ...unserved()] }],
  ['at the first attempt only', 'pass', { after: [...unserved(), ...served] }],
  ['at the last attempt', 'fail', { after: [...served, ...unserved()] }],
  ['at one node only', 'fail', { after: [...unserved(), ...read('n1', 'read', 'k', { value: 'v' })] }],
  ['since its last view is long over', 'pass', { after: unserved('read', 'forgotten') }],
  ['since it has expired', 'pass', { after: unserved('read', 'expired') }],
  ['for a block that was kept', 'fail', { before: read('n1', 'keep', 'k', {}, 1_000), after: unserved('fetch') }],
  [
    'for a block that was refused',
    'pass',
    { before: read('n1', 'keep', 'k', { error: 'too-few-copies' }, 1_000), after: unserved('fetch') },
  ],
])('a read that fails %s: %s', (_, verdict, scenario) => {
  expect(judged(scenario).verdict).toBe(verdict);
});

test.each<[string, string, PermanentFault]>([
  ['another disk was wiped', 'pass', { before: spoiled('disks.wipe', 'n1') }],
  ['another disk has a flipped bit', 'pass', { before: spoiled('disks.flip', 'n1') }],
  ['another disk has damaged blocks', 'pass', { before: spoiled('disks.damage-blocks', 'n1') }],
  ['two nodes are sick', 'pass', { sick: ['n3', 'n4'] }],
  ['the disk of the sick node was wiped', 'fail', { before: spoiled('disks.wipe', 'n4') }],
  ['a disk was wiped, and no node is sick', 'fail', { sick: [], before: spoiled('disks.wipe', 'n1') }],
  ['another node was only killed', 'fail', { before: spoiled('processes.kill', 'n1') }],
])('a node that stays behind, or serves nothing, where %s: %s', (_, verdict, scenario) => {
  expect(judged({ ...scenario, height: 8 }).verdict).toBe(verdict);
  expect(judged({ ...scenario, after: unserved() }).verdict).toBe(verdict);
});
