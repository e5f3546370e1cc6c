import type { TracedCall } from '@qflow/core';
import { beforeAll, describe, expect, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { server, until, withServer } from '../compliance/link.ts';
import { execute as executeIn, hasMongodb } from '../compliance/mongodb.ts';
import { resetCompliance } from '../compliance/resets.ts';
import { host, startMongodb } from '../testing/servers.ts';

const withMongodb = needs(hasMongodb, 'MongoDB: the package "mongodb" of conda-forge');
const execute = (text: string) => executeIn(text, 'shop');
const dropDatabase = () => execute('dropDatabase: 1');
const listed = async (command: string) =>
  Object.fromEntries(
    (await execute(command)).cursor.firstBatch.map(({ info, name, ...rest }: Record<string, unknown>) => [name, rest]),
  );
const users = {
  create: 'create: users',
  add: 'insert: users, documents: [{name: 1}]',
  clear: 'delete: users, deletes: [{q: {}, limit: 0}]',
  index: 'createIndexes: users, indexes: [{key: {name: 1}, name: by_name, unique: true}]',
};

describe.each([
  ['a standalone MongoDB', []],
  ['a replica set of MongoDB', ['--replSet=rs']],
])('%s', withMongodb, (_, flags) => {
  withServer(() => startMongodb(...flags));
  beforeAll(async () => {
    if (flags.length > 0)
      await executeIn(`replSetInitiate: {_id: rs, members: [{_id: 0, host: "${host}:${server.port}"}]}`, 'admin');
    await until(async () => (await execute('hello: 1')).isWritablePrimary);
  }, 60_000);
  const open = resetCompliance({
    protocol: 'mongodb',
    execute,
    createDatabase: async () => undefined,
    dropDatabase,
    schema: [
      'create: cards, collation: {locale: en, strength: 2}, validator: {n: {$gt: 0}}, validationLevel: moderate, validationAction: error',
      'createIndexes: cards, indexes: [{key: {n: -1, a: 1}, name: n, unique: true, partialFilterExpression: {n: {$gt: 0}}}]',
      'createIndexes: cards, indexes: [{key: {body: text}, name: words, collation: {locale: simple}}]',
      'create: log, capped: true, size: 4096',
      'create: series, timeseries: {timeField: at, metaField: of}',
      'create: sorted, clusteredIndex: {key: {_id: 1}, unique: true}',
      'create: recent, viewOn: log, pipeline: [{$limit: 1}]',
      'insert: cards, documents: [{_id: 1, n: 1}]',
    ].join('; '),
    changes: [
      'dropIndexes: cards, index: n; insert: cards, documents: [{n: 1}]',
      'collMod: cards, validator: {}',
      'drop: cards; insert: cards, documents: [{}]',
    ],
    dump: async () => [await listed('listCollections: 1'), await listed('listIndexes: cards')],
    users,
    leftOut: [
      'createIndexes: users, indexes: [{key: {at: 1}, name: at, expireAfterSeconds: 60}]',
      ['the expired documents of users'],
    ],
  });

  test('a unique index that went with its database before the checkpoint comes back, and is named', async () => {
    const { checkpoint, leftOut } = await open(users.index);
    const rewind = await checkpoint().then(dropDatabase).then(checkpoint);
    await execute(users.add).then(rewind);
    await execute(users.add);
    await expect(execute(users.add)).rejects.toThrow();
    expect(leftOut()).toEqual(['the loss of the index by_name of users']);
  });

  test('the reader names a written database that it does not read', async () => {
    const { store } = await open();
    const lacks = (database: string) =>
      store.lacks!({ database, writes: ['users'] } as Partial<TracedCall> as TracedCall);
    expect(['local', 'admin', 'tenant'].map(lacks)).toEqual(['the database local', undefined, undefined]);
  });
});
