import { BSON } from 'bson';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { seedCount } from '../../../../../tests/support/seeds.ts';
import { bytesCompliance, play, sides, zeros } from '../compliance/bytes.ts';
import { type Document, loadBson } from './bson.ts';
import { exactly, jsonOf } from './documents.ts';
import { keptInSight } from './hello.ts';
import { bodyOf, encode } from './messages.ts';
import { mongodb } from './mongodb.ts';
import { describeCommand } from './shape.ts';

await loadBson();
const text = (body: Document, hasMore = false) => encode(body, { hasMore }).toString('latin1');
const ofSession = { lsid: { id: new BSON.UUID() }, txnNumber: 1n, autocommit: false };
const ok = { ok: 1 };

bytesCompliance({
  turns: [
    { hello: 1 },
    ok,
    { insert: 'a', ...ofSession },
    { n: 1, ok: 1 },
    { commitTransaction: 1, ...ofSession },
    ok,
  ].map((one) => text(one)),
  shapes: ['hello', 'insert a', 'commit [insert a]'],
  failure: [text(ok), 'TransientTransactionError'],
});

test.each<[Document, string, string]>([
  [{ find: 'a', filter: { n: { $in: [1, 2] }, _id: new BSON.ObjectId() } }, 'find a where _id = ? and n $in ?', 'a>'],
  [{ count: 'a', query: { $or: [{ c: 1 }, { b: { secret: 1 } }, { c: 2 }] } }, 'count a where (b = ? or c = ?)', 'a>'],
  [{ update: 'a', updates: [0, 1].map((at) => ({ u: { $set: { [`b.${at}`]: 1 } } })) }, 'update a $set b.#', 'a>a'],
  [{ update: 'a', updates: [{ q: { b: 1 }, u: { c: 1 }, upsert: true }] }, 'update or insert a where b = ?', 'a>a'],
  [{ findAndModify: 'a', remove: true }, 'find and delete a', 'a>a'],
  [
    { aggregate: 'a', pipeline: [{ $lookup: { from: 'b' } }, { $out: 'c' }] },
    'aggregate a $lookup $out; write c',
    'a,b,c>c',
  ],
  [
    { bulkWrite: 1, ops: [{ insert: 1 }, { delete: 0 }], nsInfo: [{ ns: 'x.a' }, { ns: 'x.b' }] },
    'delete a; insert b',
    'b,a>b,a',
  ],
  [{ createIndexes: 'a', indexes: [{ key: { b: 1 } }] }, 'create index on a (b)', 'a>a'],
  [{ createUser: 'secret', pwd: 'secret' }, 'createUser', '>'],
])('the shape of %j is "%s"', (command, ...expected) => {
  const { shape, touches, writes } = describeCommand(command).description;
  expect([shape, `${touches}>${writes}`]).toEqual(expected);
});

test('commands and replies pass unchanged with any value in any field', async () => {
  const names =
    'find getMore aggregate update delete findAndModify bulkWrite createIndexes commitTransaction endSessions';
  const fields = `${names} filter pipeline updates ops nsInfo lsid id txnNumber autocommit ok n cursor $or $lookup $query toString`;
  const key = fc.constantFrom(...fields.split(' '));
  const documents = fc.object({ key, maxDepth: 3, values: [fc.boolean(), fc.nat(2), fc.string(), fc.constant(null)] });
  await fc.assert(
    fc.property(fc.array(documents), (all) => {
      const turns = all.map((one) => text(one));
      expect(play(turns, [50]).seen).toEqual(sides(turns));
    }),
    { seed: 84, numRuns: seedCount(200, 5_000) },
  );
});

test('a reply that cannot be decoded leaves the transaction of its connection open', () => {
  const insert = text({ insert: 'a', ...ofSession });
  const turns = [text({ hello: 1 }), text(ok), insert, zeros(40), text({ commitTransaction: 1, ...ofSession })];
  expect(play(turns, [1_000]).seen).toEqual(sides(turns));
});

test('a hello loses its compressors however it is split, and heartbeats are no calls', () => {
  const heartbeats = [text({ hello: 1, maxAwaitTimeMS: 10_000 }), text(ok, true).repeat(2)];
  const hello = text({ hello: 1, compression: ['zstd'] });
  for (let size = 1; size < 80; size++) {
    const { tap, log, seen } = play([hello, text({ compression: ['zstd'], ok: 1 }), ...heartbeats], [size]);
    expect([seen, tap.read().open, log.calls.length]).toEqual([sides([hello, text(ok), ...heartbeats]), [], 1]);
  }
});

test('a replica set keeps its other members where a failover may need them', () => {
  const hello = encode({ hosts: ['a:1', 'b:1'], me: 'a:1', primary: 'a:1' }, {});
  expect(keptInSight(hello, 'proxy:1', false)).toBe(hello);
  expect(bodyOf(keptInSight(hello, 'proxy:1', true))).toEqual({
    hosts: ['proxy:1'],
    me: 'proxy:1',
    primary: 'proxy:1',
  });
});

test('a document keeps its bytes for a rewind, and reads as in a response', () => {
  const [id, uuid] = [new BSON.ObjectId(), new BSON.UUID()];
  const values = [
    id,
    uuid,
    new Date(0),
    2n ** 60n,
    new BSON.Double(1),
    new BSON.Decimal128('1.10'),
    Number.NaN,
    null,
    Buffer.of(1),
  ];
  const bytes = Buffer.from(
    BSON.serialize({
      a: new Map<string, unknown>([
        ['z', values],
        ['1', {}],
      ]),
    }),
  );
  expect(BSON.serialize(exactly(bytes))).toEqual(bytes);
  expect(JSON.parse(jsonOf(bytes)).a.z.join()).toBe(
    `${id},${uuid},1970-01-01T00:00:00.000Z,${2n ** 60n},1,1.10,NaN,,\\x01`,
  );
});

test('the images of servers are told from those of their tools', () => {
  const servers = ['mongo', 'mongo:8', 'mongodb-community-server:8', 'mongodb://db/app'];
  expect([...servers, 'mongo-express', 'mongodb-exporter'].filter((one) => mongodb.images!.named.test(one))).toEqual(
    servers,
  );
});
