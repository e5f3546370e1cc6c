import { expect, test } from 'vitest';
import { callSteps, type Step } from '../../cases/steps.ts';
import type { Call } from '../../instruments/trace/call.ts';
import { calls } from '../../testing/shorthand.ts';
import { type Raced, standsFor } from './equivalent-holds.ts';

const SHAPES: Readonly<Record<string, string>> = {
  'write log': 'insert into log values (?)',
  'write receipts': 'insert into receipts values (?)',
  'write cards': 'update cards set cents = ?',
};
const usual = calls('begin', 'read cards', 'write log', 'read shops', 'write cards', 'write receipts', 'commit').map(
  (call) => ({ ...call, shape: SHAPES[call.shape] ?? call.shape }),
);
const withoutLog = usual.with(2, usual[3]!).with(6, { ...usual[6]!, touches: [], writes: ['cards'] });
const [READ, LOG, SHOP, UPDATE, RECEIPT, COMMIT] = [1, 2, 3, 4, 5, 6];

interface Race {
  readonly at: number;
  /** The other request waits for a lock after so many calls. */
  readonly waitsAfter?: number;
  readonly own?: readonly Call[];
  readonly other?: readonly Call[];
  readonly logs?: readonly string[];
}

function covers({ at, waitsAfter, own = usual, other = withoutLog, logs = [] }: Race, place: number): boolean {
  const fault: Step = { lane: 0, kind: 'fault', text: '' };
  const stepsOf = (lane: 0 | 1, some: readonly Call[]) => callSteps(some, () => lane);
  const holdAt = (one: number) => ({ held: 0, point: usual[one]!, action: 'hold' }) as const;
  const raced: Raced = {
    hold: holdAt(at),
    wait: waitsAfter === undefined ? undefined : 'lock',
    steps: [
      ...stepsOf(0, own.slice(0, at + 1)),
      fault,
      ...stepsOf(1, other.slice(0, waitsAfter)),
      fault,
      ...stepsOf(0, own.slice(at + 1)),
      ...stepsOf(1, other.slice(waitsAfter ?? other.length)),
    ],
  };
  return standsFor(raced, holdAt(place), usual, logs);
}

const changed = (place: number, fields: Partial<Call>, all = withoutLog) =>
  all.with(place, { ...all[place]!, ...fields });

test('a hold after a write to a table that the other request does not use is the same race', () => {
  expect(covers({ at: READ }, LOG)).toBe(true);
});

test('so is each later hold in a transaction for whose lock the other request waits', () => {
  expect(covers({ at: UPDATE, waitsAfter: UPDATE }, RECEIPT)).toBe(true);
});

test('the later of two such holds stands for the earlier one too', () => {
  expect(covers({ at: LOG }, READ)).toBe(true);
  expect(covers({ at: RECEIPT, waitsAfter: UPDATE, logs: ['receipts'] }, UPDATE)).toBe(true);
});

test('an entry of a change log gets no race of its own, although both requests draw an id', () => {
  expect(covers({ at: READ, other: usual, logs: ['log'] }, LOG)).toBe(true);
});

test.each<[string, Race, number]>([
  ['a read may see what the other request has written', { at: READ }, SHOP],
  ['an update takes a lock that the other request needs', { at: SHOP }, UPDATE],
  ['both requests draw an id', { at: READ, other: usual }, LOG],
  ['the commit frees the lock', { at: UPDATE, waitsAfter: UPDATE }, COMMIT],
  ['an earlier hold has no lock yet', { at: UPDATE, waitsAfter: UPDATE }, READ],
  ['the other request waits for a later lock', { at: RECEIPT, waitsAfter: RECEIPT }, UPDATE],
  ['the insert has met a unique index', { at: READ, own: changed(LOG, { outcome: 'error' }, usual) }, LOG],
  [
    'the other request locks a row that the insert may name',
    { at: READ, other: changed(READ, { shape: 'select 1 for update' }) },
    LOG,
  ],
  [
    'the other request has committed before it waits',
    { at: UPDATE, waitsAfter: UPDATE, other: changed(LOG, { isDurable: true }) },
    RECEIPT,
  ],
  [
    'the race has ended in a deadlock',
    { at: UPDATE, waitsAfter: UPDATE, other: changed(UPDATE, { error: 'deadlock' }) },
    RECEIPT,
  ],
])('a hold keeps its case where %s', (_, race, place) => {
  expect(covers(race, place)).toBe(false);
});
