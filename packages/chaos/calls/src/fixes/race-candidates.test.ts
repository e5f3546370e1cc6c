import { expect, test } from 'vitest';
import type { Occurrence } from '../findings/occurrence.ts';
import type { ForeignKey } from '../instruments/state/stores.ts';
import type { Call } from '../instruments/trace/call.ts';
import { sqlCalls } from '../testing/sql-calls.ts';
import { repairOf } from './candidate.ts';
import { candidatesOfRace } from './race-candidates.ts';

const OWNER = 'select * from owners where id = ?';
const SESSION = 'select * from sessions where token = ?';
const INSERT = 'insert into boards (owner, name) values (?)';
const keys = [{ table: 'boards', column: 'owner', target: 'owners' }] as ForeignKey[];

/** Of a request against its duplicate, whose last read before the first write goes stale. */
function candidatesOf(calls: readonly Call[], rule = 'both-accepted') {
  const request = { name: 'POST /boards', calls };
  const occurrence = { requests: [request, request], steps: [], violation: { rule } } as unknown as Occurrence;
  const stale = calls[calls.findIndex(({ kind }) => kind === 'write') - 1]!;
  return candidatesOfRace(occurrence, 0, stale, keys);
}
const namesOf = (...given: Parameters<typeof candidatesOf>) => candidatesOf(...given).map(({ name }) => name);

test('a count gets a lock on the parent that it asks for, and none on the session', () => {
  const calls = sqlCalls(SESSION, OWNER, 'select count(*) from boards where owner = ?', INSERT);

  expect(namesOf(calls)).toEqual(['lock owners', 'serializable']);
});

test('a name that all owners share gets an index, and no lock on one owner', () => {
  const calls = sqlCalls(OWNER, 'select * from boards where boards.name = ? limit ? (empty)', INSERT);

  expect(namesOf(calls)).toEqual(['index boards', 'serializable']);
  expect(candidatesOf(calls)[0]!.changes).toMatchObject([{ columns: ['name'] }]);
});

test.each(['name = ? and status = ?', 'name = ? and deleted_at is null', 'lower(name) = ?', 'name = ? or id = ?'])(
  'a lookup by "%s" gets no index',
  (condition) => {
    expect(namesOf(sqlCalls(`select * from boards where ${condition} (empty)`, INSERT))).toEqual(['serializable']);
  },
);

test('one row of a list is not locked for the whole list', () => {
  const [own, all] = ['owner = ? and name = ?', 'owner = ?'].map((one) => `select * from boards where ${one}`);
  const [lock, next] = candidatesOf(sqlCalls(own!, all!, 'delete from boards where id = ?'));

  expect([repairOf(lock!).locks[0], next!.name]).toEqual([all, 'serializable']);
});

test('no whole table is locked', () => {
  expect(namesOf(sqlCalls('select * from boards', INSERT))).toEqual(['serializable']);
});

test('an error gets no repair that gives another error', () => {
  expect(namesOf(sqlCalls('select * from boards where name = ? (empty)', INSERT), 'error-in-race')).toEqual([]);
});

test('a lock outside a transaction gets one, which ends with the last write to its table', () => {
  const [update, log] = ['update owners set n = ? where id = ?', 'insert into visits values (?)'];
  const [lock] = candidatesOf(sqlCalls(OWNER, update, update, log));

  expect(repairOf(lock!)).toMatchObject({
    transactions: Array(2).fill({ first: OWNER, last: { shape: update, occurrence: 2 } }),
    later: [log],
  });
});

test('a lock beside an open transaction joins that, and begins no second one', () => {
  const [begin] = sqlCalls('begin');
  const beside = sqlCalls(OWNER, 'update owners set n = ? where id = ?').map((call) => ({ ...call, connection: 2 }));
  const [lock] = candidatesOf([begin!, ...beside]);

  expect(repairOf(lock!)).toMatchObject({ transactions: [], joinsOpenTransactions: true });
});

test('a lock inside the transaction of the write needs nothing else', () => {
  const [lock] = candidatesOf(sqlCalls('begin', OWNER, 'update owners set n = ? where id = ?', 'commit'));

  expect(lock!.changes.map(({ kind }) => kind)).toEqual(['lock', 'lock']);
});

test('SERIALIZABLE begins at the first statement of the transaction', () => {
  const [candidate] = candidatesOf(sqlCalls('begin', SESSION, 'select count(*) from boards', INSERT, 'commit'));

  expect(candidate!.changes[0]).toMatchObject({ kind: 'serializable', call: { shape: SESSION } });
});
