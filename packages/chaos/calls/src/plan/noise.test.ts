import { expect, test } from 'vitest';
import type { Change } from '../instruments/state/stores.ts';
import type { Statement } from '../instruments/trace/statement.ts';
import { rowOf } from '../testing/exchanges.ts';
import { Usage } from './noise.ts';

const NOW = new Date().toISOString();
const verbs: Record<string, Statement['verb']> = { insert: 'adds', update: 'changes', delete: 'removes' };

/** Each endpoint with its statements, whose table is their second word. */
function usageOf(endpoints: Record<string, readonly string[]>): Usage {
  return new Usage(
    Object.entries(endpoints).map(([endpoint, shapes]) => ({
      endpoint,
      isRead: endpoint.startsWith('GET'),
      statements: shapes.map((shape) => {
        const [word = '', table = ''] = shape.split(' ');
        return { shape, touches: [table], writes: [table], ...(verbs[word] && { verb: verbs[word] }) };
      }),
    })),
  );
}

const noiseOf = (usage: Usage, ...changes: Change[]) => usage.noiseIn([{ changes }]);

const STAMP = 'update tokens set used_at = ?, uses = ? where id = ?';
const stamped = rowOf('tokens', { used_at: null, uses: 1 }, { used_at: NOW, uses: 2 });

test('a time that most endpoints set is a stamp, also from NULL, and the counter beside it is not', () => {
  const usage = usageOf({ 'GET /a': [STAMP], 'PUT /b': [STAMP], 'POST /c': [STAMP], 'POST /d': ['insert d'] });

  expect(noiseOf(usage, stamped).stamps).toEqual([{ table: 'tokens', column: 'used_at' }]);
  expect(usage.onlyStamps({ changes: [stamped] })).toBe(false);
  expect(usage.onlyStamps({ changes: [rowOf('tokens', { used_at: null }, { used_at: NOW })] })).toBe(true);
});

test('a column that most endpoints raise by one counts requests', () => {
  const usage = usageOf({ 'GET /a': [STAMP], 'PUT /b': [STAMP], 'POST /c': [STAMP] });

  expect(noiseOf(usage, stamped).counts).toEqual([{ table: 'tokens', column: 'uses' }]);
  expect(noiseOf(usage, rowOf('tokens', { uses: 1 }, { uses: 61 })).counts).toEqual([]);
  expect(noiseOf(usageOf({ 'POST /c': [STAMP] }), stamped).counts).toEqual([]);
});

test('a table counts as edited where an endpoint changes a row that it has not added', () => {
  const usage = usageOf({ 'POST /a': ['insert tasks', 'insert notes', 'update notes'], 'PUT /b': ['update tasks'] });

  expect(noiseOf(usage).edited).toEqual(['tasks']);
});

test('one GET that writes hides nothing', () => {
  const usage = usageOf({ 'GET /a': [STAMP], 'PUT /b': [STAMP], 'POST /c': ['insert c'] });

  expect(noiseOf(usage, stamped).stamps).toEqual([]);
});

test('a statement that saves a whole row sets no stamp', () => {
  const save = 'update tokens set used_at = ?, name = ?, owner = ?, scope = ? where id = ?';

  expect(noiseOf(usageOf({ 'PUT /a': [save], 'PUT /b': [save], 'PUT /c': [save] }), stamped).stamps).toEqual([]);
});

const resources = {
  'PUT /a': ['update a', 'insert entries'],
  'PUT /b': ['update b', 'insert entries'],
  'PUT /c': ['update c', 'insert entries'],
};
const entry = { id: 1, object_id: 7, text: 'Renamed to Blue', at: NOW };

test.each<[string, Record<string, readonly string[]>, object, boolean]>([
  ['three resources only append', resources, entry, true],
  ['a read lists it', { ...resources, 'GET /log': ['select entries'] }, entry, true],
  ['only two resources append', { ...resources, 'PUT /c': ['update b', 'insert entries'] }, entry, false],
  ['it has an amount', resources, { ...entry, delta: '-12.50' }, false],
  ['it has an amount that is named like a key', resources, { ...entry, fee_id: 60 }, false],
  ['it has a flag for a worker', resources, { ...entry, erledigt: false }, false],
  ['it has a time for a worker', resources, { ...entry, done_at: null }, false],
  ['a read adds it up', { ...resources, 'GET /sum': ['select entries sum(id)'] }, entry, false],
  ['a request changes it', { ...resources, 'PUT /d': ['update entries', 'update d'] }, entry, false],
  [
    'a request completes its own entry',
    { ...resources, 'PUT /d': ['update d', 'insert entries', 'update entries'] },
    entry,
    true,
  ],
  ['it is all that a request writes', { ...resources, 'POST /d': ['insert entries'] }, entry, false],
  ['it waits for a worker', resources, { ...entry, status: 'new' }, false],
  ['it tells only what and when', { 'PUT /a': resources['PUT /a'] }, { id: 1, action: 'rename', at: NOW }, true],
  ['its only writer refers to an order', { 'PUT /a': resources['PUT /a'] }, { id: 1, order_id: 1, at: NOW }, false],
])('a table is a change log, or not, where %s', (_, endpoints, row, isLog) => {
  const renamed = rowOf('a', { name: 'Red' }, { name: 'Blue' }, '7');

  expect(noiseOf(usageOf(endpoints), renamed, rowOf('entries', undefined, row)).logs).toEqual(isLog ? ['entries'] : []);
});

test('a table of versions is a change log although it copies an amount, and a ledger with the balance is not', () => {
  const usage = usageOf({ 'PUT /a': ['update cards', 'insert entries', 'update entries'] });
  const card = rowOf('cards', { id: 1, cents: 100 }, { id: 1, cents: 40 });
  const logsWith = (row: object, key: string) => noiseOf(usage, card, rowOf('entries', undefined, row, key)).logs;

  expect(logsWith({ id: 1, cents: 40, transaction_id: 3 }, '1,3')).toEqual(['entries']);
  expect(logsWith({ id: 1, cents: 40, card_id: 1, delta: -60 }, '1')).toEqual([]);
});
