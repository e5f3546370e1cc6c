import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { added, read, row, word } from '../../testing/shorthand.ts';
import { areEqual, compare, differencesOf } from './compare.ts';
import { type Fact, sharedFactsOf } from './facts.ts';
import { Masks } from './masks.ts';

/** The differences of a run from the first of the fault-free ones. */
function differences(
  runs: readonly Fact[][],
  found: readonly Fact[],
  ignore: readonly string[] = [],
): readonly string[] {
  const masks = new Masks(ignore);
  masks.learn(runs);
  return differencesOf(compare(masks.linesOf(runs[0]!), masks.linesOf(found))).map(
    (one) => `${one.expected} / ${one.found}`,
  );
}

test('runs that the masks have learnt from are equal', async () => {
  const document = fc.dictionary(fc.constantFrom('a', 'b', 'c'), fc.jsonValue({ maxDepth: 2 }));
  const run = fc.tuple(fc.array(document, { maxLength: 2 }), document, document);
  await fc.assert(
    fc.property(fc.array(run, { minLength: 2, maxLength: 4 }), (given) => {
      const runs = given.map(([rows, before, after]) => [
        ...rows.slice(0, 1).map((one) => added('t', one)),
        row('u', before, after),
        read(after),
      ]);
      const masks = new Masks();
      masks.learn(runs);
      return runs.every((facts) => areEqual(masks.linesOf(runs[0]!), masks.linesOf(facts)));
    }),
  );
});

test('a column that only some runs change, and a counter with varying steps, are blind spots', () => {
  const run = (step: number, more: object) => [
    row('cards', { cents: 9, hits: 0, seen: 'no' }, { cents: 5, hits: step, seen: 'no', ...more }),
    added('orders', { code: step }),
  ];
  const spotsOf = (ignore: readonly string[]) => {
    const masks = new Masks(ignore);
    masks.learn([run(1, {}), run(2, { seen: 'yes' })]);
    return masks.blindSpots.map(({ path }) => path);
  };

  expect([spotsOf([]), spotsOf(['cards.hits'])]).toEqual([['hits', 'seen'], ['seen']]);
});

test('ids, tokens and times are masked, and a missing value is not', () => {
  const order = (id: number, code: string | null) => [
    added('orders', { id, code, at: new Date(id * 1e11), ms: Date.now() + id }),
  ];
  const runs = [order(1, 'xk'), order(2, 'pw')];

  expect(differences(runs, order(30, 'zz'))).toEqual([]);
  expect(differences(runs, order(30, null))).toEqual(['new row: code = * / new row: code = null']);
});

test('a shared counter is compared by its step', () => {
  const counted = (from: number, to: number) => [row('users', { follows: from }, { follows: to })];
  const runs = [counted(1, 0), counted(1, 0)];

  expect(differences(runs, counted(0, -1))).toEqual([]);
  expect(differences(runs, counted(1, -1))).toEqual(['follows 1 → 0 / follows 1 → -1']);
});

test('a page that grows with every run still has to show the values of this one', () => {
  const page = (digits: string) => [read({ text: [...digits].map(word).join(' ') })];
  const runs = [page('ab'), page('00ab')];

  expect(differences(runs, page('0000ba'))).toEqual([]);
  expect(differences(runs, page('0000a'))).toEqual(['text = ‹A› ‹B› / text = ‹A›']);
});

test('a number that two new rows share shows, although its value is masked', () => {
  const invoices = (...numbers: number[]) => {
    const rows = numbers.map((number) => added('invoices', { number }));
    return [...rows, ...sharedFactsOf(rows)];
  };

  expect(differences([invoices(1, 2), invoices(3, 4)], invoices(5, 5))).toEqual([
    'the written rows differ / in the written rows: number = the same',
  ]);
});

test('"ignore" takes tables and columns, also in reads', () => {
  const seen = (views: number) => [row('posts', { views: 0 }, { views }), read({ post: { views } })];

  expect(differences([seen(1)], [...seen(2), added('visits')])).toHaveLength(3);
  expect(differences([seen(1)], [...seen(2), added('visits')], ['visits', 'posts.views'])).toEqual([]);
});

test.each(['password_hash', 'pwd', 'signing_key', 'session'])(
  'a difference holds no value of the column %s',
  (name) => {
    expect(differences([[]], [added('users', { [name]: 'hunter' })])).toEqual([`no such row / new row: ${name} = ***`]);
  },
);

test.each([
  ['a new row', (name: string) => added('settings', { name, value: 'hunter' })],
  ['an update', (key: string) => row('settings', { key, value: 'old' }, { key, value: 'hunter' })],
  ['a document', (name: string) => added('options', { option_name: name, option_value: { v: 'hunter' } })],
  ['JSON in a column', (name: string) => added('users', { settings: JSON.stringify([{ value: 'hunter', name }]) })],
])('a difference in %s quotes a setting unless it is secret', (_, factOf) => {
  expect(differences([[]], [factOf('smtp_password')]).join()).not.toContain('hunter');
  expect(differences([[]], [factOf('theme')]).join()).toContain('hunter');
});

test('a column that is emptied has changed', () => {
  const lines = new Masks().linesOf([row('articles', { post: 'text' }, { post: '' })]);

  expect(differencesOf(compare([], lines))).toMatchObject([{ found: 'post = ""' }]);
});
