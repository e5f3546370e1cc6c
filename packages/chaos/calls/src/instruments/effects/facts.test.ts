import { randomBytes, randomUUID } from 'node:crypto';
import { expect, test } from 'vitest';
import { names, word } from '../../testing/shorthand.ts';
import type { Change } from '../state/stores.ts';
import { compare, differencesOf } from './compare.ts';
import { factsOf, withNewRows } from './facts.ts';
import { Masks } from './masks.ts';

let serial = 0;
const declared = [{ service: 'db', table: 'pages', column: 'live', target: 'versions', targetColumn: 'id' }];

const change = (table: string, id: unknown, after: object, before?: object): Change => ({
  service: 'db',
  protocol: 'postgres',
  table,
  key: `(${id})`,
  before: JSON.stringify(before),
  after: JSON.stringify(after),
});

test.each([
  ['a UUID', () => randomUUID(), []],
  ['an ObjectId', () => randomBytes(12).toString('hex'), []],
  ['a number under a foreign key', () => ++serial, declared],
])('%s is compared by the new row that it refers to', (_, newId, foreignKeys) => {
  function run(live: 'a' | 'b') {
    const ids = { a: newId(), b: newId() };
    const versions = Object.entries(ids).map(([label, id]) => change('versions', id, { id, text: word(label) }));
    const changes = [...versions, change('pages', 1, { live: ids[live] }, { live: null })];
    return factsOf(changes, withNewRows(names, changes), foreignKeys);
  }
  const masks = new Masks();
  masks.learn([run('b'), run('b')]);
  const against = (live: 'a' | 'b') => differencesOf(compare(masks.linesOf(run('b')), masks.linesOf(run(live))));

  expect(against('b')).toEqual([]);
  expect(against('a')).toMatchObject([{ expected: 'live = <id of versions B>', found: 'live = <id of versions A>' }]);
});

test('the version key of Mongoose is no effect', () => {
  expect(new Masks().linesOf(factsOf([change('pages', 1, { __v: 2 }, { __v: 1 })], names))).toEqual([]);
});

test('generated keys of an object are hidden, and their values and its steady keys are compared', () => {
  const run = (id: string, mayWrite = true, steady = 'admin') =>
    factsOf([change('users', id, { rights: { [steady]: 1, [id]: { [`${id}x`]: { mayWrite } } } })], names);
  const masks = new Masks();
  masks.learn([run('qmqi'), run('xHBA')]);
  const differs = (...given: Parameters<typeof run>) =>
    differencesOf(compare(masks.linesOf(run('qmqi')), masks.linesOf(run(...given)))).length > 0;

  expect([differs('NqyD'), differs('NqyD', false), differs('NqyD', true, 'guest')]).toEqual([false, true, true]);
});
