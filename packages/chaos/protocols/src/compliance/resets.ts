// The contract of readers and rewinders for tests that reset their database, on real servers.
import type { CallProtocol } from '@qflow/core';
import { expect, onTestFinished, test } from 'vitest';
import { Mirror, readers, verifyOwnership } from '../readers/index.ts';
import { host } from '../testing/servers.ts';
import { server, until } from './link.ts';

interface Subject {
  readonly protocol: CallProtocol;
  /** Runs in the database `shop`, on a connection that ends with it. */
  execute(text: string): Promise<unknown>;
  createDatabase(): Promise<unknown>;
  dropDatabase(): Promise<unknown>;
  /** Makes an object of each kind that a rewind restores, with rows. */
  readonly schema: string;
  /** Each removes or changes a part of that schema. */
  readonly changes: readonly string[];
  /** The schema in the words of the server's own tools. */
  dump(): Promise<unknown>;
  /** Commands for the table `users`, whose rows are all equal, and for its unique index `by_name`. */
  readonly users: Readonly<Record<'create' | 'add' | 'clear' | 'index', string>>;
  /** Makes contents that no rewind restores, and their names. */
  readonly leftOut: readonly [string, readonly string[]];
}

export const sqlUsers: Subject['users'] = {
  create: 'create table users (name int)',
  add: 'insert into users values (1)',
  clear: 'delete from users',
  index: 'create unique index by_name on users (name)',
};

const entriesOf = (mirror: Mirror) =>
  new Map(
    mirror.tables.flatMap((table) =>
      [...mirror.rowsOf(table)].map(([key, row]) => [`${table} ${key}`, { table, key, row }] as const),
    ),
  );

/** Returns a function that fills a new database `shop`, and opens a reader and a rewinder on it. */
export function resetCompliance({
  protocol,
  execute,
  createDatabase,
  dropDatabase,
  schema,
  changes,
  dump,
  users,
  leftOut,
}: Subject) {
  const reset = () => dropDatabase().then(createDatabase);

  async function open(...commands: readonly string[]) {
    await reset();
    for (const command of commands) await execute(command);
    const [url, exact, shown] = [new URL(`store://${host}:${server.port}/shop`), new Mirror(), new Mirror()];
    const rewinder = await (await verifyOwnership(protocol, url, { folders: [server.folder] })).openRewinder(exact);
    onTestFinished(rewinder.close);
    const store = await readers[protocol]!({
      url,
      mirror: shown,
      isOwn: true,
      isIgnored: (table) => table.endsWith('ignored'),
    });
    onTestFinished(store.close);
    async function read() {
      await rewinder.refresh();
      exact.forgetChanges();
      return entriesOf(exact);
    }
    return {
      store,
      read,
      leftOut: () => rewinder.leftOut!().map(({ what }) => what),
      rows: () =>
        store.refresh().then(() => [...entriesOf(shown).values()].map(({ table, row }) => `${table} ${row}`).sort()),
      async checkpoint() {
        const [wanted, takenAtMs] = [await read(), Date.now()];
        await until(async () => Date.now() > takenAtMs);
        return async () => {
          const live = await read();
          const all = [...new Map([...live, ...wanted])].map(([id, { table, key }]) => ({
            table,
            key,
            before: live.get(id)?.row,
            after: wanted.get(id)?.row,
          }));
          await rewinder.restore(
            all.filter(({ before, after }) => before !== after),
            takenAtMs,
          );
        };
      },
    };
  }

  test('a schema that is rebuilt equal is no change', async () => {
    const { read } = await open(schema);
    const contents = async () => [...(await read()).values()].map(({ row }) => row).sort();
    const original = await contents();
    await reset().then(() => execute(schema));
    expect(await contents()).toEqual(original);
  });

  test('a rewind restores each changed part of a schema, and then the dropped database', async () => {
    const { checkpoint, rows } = await open(schema);
    const state = async () => [await dump(), await rows()];
    const [rewind, original] = [await checkpoint(), await state()];
    await rewind();
    for (const change of changes) expect(await execute(change).then(rewind).then(state), change).toEqual(original);
    expect(await dropDatabase().then(rows)).toEqual([]);
    expect(await rewind().then(state)).toEqual(original);
  });

  test('a unique index that came after a request is gone at its checkpoint, and back at a later one', async () => {
    const { checkpoint, leftOut } = await open(users.create, users.add, users.add);
    const toFirst = await checkpoint();
    await execute(users.clear).then(checkpoint);
    await execute(users.index);
    const toLast = await execute(users.add).then(checkpoint);
    await toFirst();
    await execute(users.add);
    await toLast();
    await expect(execute(users.add)).rejects.toThrow();
    expect(leftOut()).toEqual([]);
  });

  test('a table and an index that a request has created on first use outlast a teardown', async () => {
    const { checkpoint } = await open();
    const rewind = await checkpoint();
    await execute([users.create, users.index, users.add].join('; ')).then(checkpoint);
    await dropDatabase().then(rewind);
    await execute(users.add);
    await expect(execute(users.add)).rejects.toThrow();
  });

  test('a unique index that a request has added to a table stays, and is named', async () => {
    const { checkpoint, leftOut } = await open(users.create, users.add);
    const rewind = await checkpoint();
    await execute(users.index).then(rewind);
    await expect(execute(users.add)).rejects.toThrow();
    expect(leftOut()).toEqual([expect.stringContaining('by_name')]);
  });

  test('a rewind names such an index where it refuses the rows', async () => {
    const rewind = await (await open(users.create, users.add, users.add)).checkpoint();
    await execute(`${users.clear}; ${users.index}`);
    await expect(rewind()).rejects.toThrow(/^a later constraint .*by_name.*"before"$/);
  });

  test('a rewinder names the contents that it cannot restore, once the server has them', async () => {
    const opened = await open(users.create);
    expect(await opened.read().then(opened.leftOut)).toEqual([]);
    expect(await execute(leftOut[0]).then(opened.read).then(opened.leftOut)).toEqual(leftOut[1]);
  });
  return open;
}
