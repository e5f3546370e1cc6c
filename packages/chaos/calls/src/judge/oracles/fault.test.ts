import { expect, test } from 'vitest';
import { compare } from '../../instruments/effects/compare.ts';
import type { Fact } from '../../instruments/effects/facts.ts';
import { Masks } from '../../instruments/effects/masks.ts';
import { added, calls, read, row } from '../../testing/shorthand.ts';
import { followedUp, judge } from '../judge.ts';
import { isRenumbered } from '../signs/gap.ts';

const linesOf = (facts: readonly Fact[]) => new Masks().linesOf(facts);
const card = (cents: number) => row('cards', { cents: 100 }, { cents });
const [line, charge, mail] = [added('lines'), added('POST /charges'), added('POST /mails')];
const [before, after] = [read({ cents: 100 }), read({ cents: 40 })];
const expecting = (...shapes: string[]) => ({
  whole: linesOf([card(40), line, charge, mail, after]),
  none: linesOf([before]),
  twice: linesOf([card(40), line, charge, mail, after]),
  calls: calls(...shapes),
});
const roles = { messages: ['POST /mails'] };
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
  expect(judge({ of: 'success', runs: expected, found: linesOf(facts), roles }).map(({ rule }) => rule)).toEqual(rules);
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
  expect(
    judge({ of: 'failure', runs: plain, found: linesOf(facts), trace: plain.calls.slice(0, done), roles }).map(
      ({ rule }) => rule,
    ),
  ).toEqual(rules);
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

const fee = added('POST /v1/quotes', { body: { order: 1, betrag: 500 } });
const order = added('orders', { id: 1, state: 'paid' });
const inRedis = (fact: Fact): Fact => ({ ...fact, store: { service: 'carts', protocol: 'redis' } });
const cart = inRedis(row('cart:#', { items: 'a lamp' }, undefined));

test.each<[string, string, Fact, readonly Fact[], (readonly string[])?]>([
  ['a number', 'half-done', fee, []],
  ['a number in a form', 'half-done', added('POST /v1/x', { body: 'order=1&n=500' }), []],
  ['a number, beside a cart that is gone', 'half-done', fee, [cart]],
  ['a number, beside a pending order', 'half-done-across-systems', fee, [added('orders', { id: 1, state: 'pending' })]],
  ['only the key of its order', 'half-done-across-systems', added('POST /charges', { body: { order: 1 } }), []],
  ['a number, as a declared message', 'half-done-across-systems', fee, [], ['POST /v1/quotes']],
])('a call with %s that no retry finishes is %s', (_, rule, call, beside, messages = []) => {
  const whole = linesOf([...beside.filter((one) => one === cart), call, order]);
  const usual = calls(...(beside[0]?.subject === 'orders' ? ['write orders'] : []), call.subject, 'write orders');
  const runs = { whole, none: [], twice: whole, calls: usual };
  const found = linesOf([...beside, call]);
  const [violation] = judge({ of: 'failure', runs, found, trace: usual.slice(0, -1), roles: { messages } });

  expect(followedUp(violation!, { end: 'unfinished' }).rule).toBe(rule);
});

test.each<[string, object, string]>([
  ['an amount', { invoice: 'a', fee: 500 }, 'doubled'],
  ['no amount', { invoice: 'a' }, 'repeated-run'],
])('a second run of a command that repeats a call with %s', (_, body, rule) => {
  const call = added('POST /events', { body });

  expect(judge({ of: 'second-run', first: linesOf([call]), second: linesOf([call, call]) })).toMatchObject([{ rule }]);
});

const job = (fields: object) => added('rows', { state: 'done', n: 1, said: null, ...fields });
const seat = (fields: object) => row('rows', { n: 0, said: null }, { n: 1, said: null, ...fields });

test.each<[string, (fields: object) => Fact, object, string]>([
  ['the row of its job counts a second try', job, { n: 2 }, 'minor-difference'],
  ['the row of its job has another state', job, { n: 2, state: 'failed' }, 'lost-job'],
  ['an old row counts a try beside its error', seat, { n: 2, said: 'connection reset' }, 'minor-difference'],
  ['an old row counts twice', seat, { n: 2 }, 'doubled'],
])('an acknowledged request after which %s', (_, rowWith, fields, rule) => {
  const whole = linesOf([rowWith({})]);
  const own = calls('write rows', 'write rows').map((call, at) => ({ ...call, isOfJob: at > 0 }));
  const runs = { whole, none: [], twice: whole, calls: own };

  expect(judge({ of: 'success', runs, found: linesOf([rowWith(fields)]) })).toMatchObject([{ rule }]);
});

test('a repeated mail that "compare" insists on stays a failure in a follow-up', () => {
  const letter: Fact = { ...added('MAIL'), store: { service: 'mail', protocol: 'smtp' } };
  const whole = linesOf([letter]);
  const runs = { whole, none: [], twice: whole, calls: [] };
  const record = { of: 'success', runs, found: linesOf([letter, letter]) } as const;
  const [insisted] = judge({ ...record, roles: { compared: ['mail'] } });

  expect(judge(record)).toMatchObject([{ rule: 'repeated-message' }]);
  expect(followedUp(insisted!, { end: 'unfinished' }).rule).toBe('doubled');
});
