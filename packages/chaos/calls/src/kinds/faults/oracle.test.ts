import { expect, test } from 'vitest';
import { compare } from '../../instruments/effects/compare.ts';
import type { Fact } from '../../instruments/effects/facts.ts';
import { Grader } from '../../instruments/effects/grader.ts';
import { Masks } from '../../instruments/effects/masks.ts';
import { added, calls, read, row } from '../../testing/shorthand.ts';
import { isRenumbered, judgeAcknowledged, judgeUnacknowledged } from './oracle.ts';
import { faultsAt } from './plan.ts';

const linesOf = (facts: readonly Fact[]) => new Masks().linesOf(facts);
const card = (cents: number) => row('cards', { cents: 100 }, { cents });
const [line, charge, mail] = [added('lines'), added('POST /charges'), added('POST /mails')];
const [before, after] = [read({ cents: 100 }), read({ cents: 40 })];
const expecting = (...shapes: string[]) => ({
  whole: linesOf([card(40), line, charge, mail, after]),
  none: linesOf([before]),
  twice: linesOf([card(40), line, charge, mail, after]),
  calls: calls(...shapes),
  grader: new Grader({ after: 'fault', outcomes: [linesOf([card(40), line, charge, mail, after])] }),
});
const expected = expecting('write cards', 'write lines', 'POST /charges');

test.each([
  ['is whole', [card(40), line, charge, mail, after], []],
  ['lacks a row', [card(40), charge, mail, after], ['incomplete']],
  ['has moved a counter twice', [card(-20), line, charge, mail, after], ['doubled']],
  ['has charged twice', [card(40), line, charge, charge, mail, after], ['doubled']],
  ['has mailed twice', [card(40), line, charge, mail, mail, after], ['repeated-message']],
  ['has mailed twice, and lacks a row', [card(40), charge, mail, mail, after], ['incomplete']],
  ['has also deleted a row', [card(40), line, charge, mail, row('lines', {}, undefined), after], ['minor-difference']],
  ['does not show', [card(40), line, charge, mail, before], ['stale-read']],
  ['cannot be read', [card(40), line, charge, mail, read({}, 500)], ['no-recovery']],
])('an acknowledged request that %s', (_, facts, rules) => {
  expect(judgeAcknowledged(linesOf(facts), expected).map(({ rule }) => rule)).toEqual(rules);
});

test.each([
  ['has left nothing', expected, 0, [before], []],
  ['has left everything', expected, 3, [card(40), line, charge, mail, after], []],
  ['shows only in a cache', expected, 0, [after], ['stale-read']],
  ['has ended between two commits', expected, 1, [card(40), after], ['half-done']],
  ['has left an item that cannot be read', expected, 1, [card(40), read({}, 500)], ['half-done']],
  ['has ended between two systems', expected, 2, [card(40), line, after], ['half-done-across-systems']],
  [
    'calls a service between its commits',
    expecting('write cards', 'POST /charges', 'write lines'),
    2,
    [card(40), charge, after],
    ['half-done'],
  ],
])('a failed request that %s', (_, plain, done, facts, rules) => {
  expect(judgeUnacknowledged(linesOf(facts), plain, plain.calls.slice(0, done)).map(({ rule }) => rule)).toEqual(rules);
});

test('a durable call gets every fault, and each other call an error', () => {
  const all = calls('begin', 'read cards', 'read users', 'write cards', 'write lines', 'write lines', 'commit');
  const telling = faultsAt(all).filter(({ isEquivalent }) => !isEquivalent);

  expect(all.map((call) => telling.flatMap(({ point, fault }) => (point === call ? fault : [])).join(' '))).toEqual([
    'cut',
    'error cut',
    'error',
    'error cut',
    'error',
    '',
    'error cut lost killed outage',
  ]);
});

test.each([
  ['another id', [card(40), added('lines', { id: 2 }), read({ id: 2 })], true],
  ['another balance too', [card(30), added('lines', { id: 2 }), read({ id: 2 })], false],
  ['only another read', [card(40), added('lines', { id: 1 }), read({ id: 2 })], false],
  ['no row', [card(40), read({ id: 1 })], false],
])('whether a retry with %s is only renumbered', (_, facts, is) => {
  const whole = linesOf([card(40), added('lines', { id: 1 }), read({ id: 1 })]);

  expect(isRenumbered(compare(whole, linesOf(facts)))).toBe(is);
});
