// The contract of `Rewinder`, on real servers.
import type { CallProtocol } from '@qflow/core';
import { expect, onTestFinished, test } from 'vitest';
import { Mirror, type RowEdit, readers, verifyOwnership } from '../readers/index.ts';
import { host } from '../testing/servers.ts';
import { link, read, server } from './link.ts';

/** The commands that make a state, and those that change it. */
type Story = readonly [before: string, change: string];

interface Subject {
  readonly protocol: CallProtocol;
  readonly database: string;
  /** Runs on a new connection, which stays until the end of the test. */
  execute(text: string): Promise<unknown>;
  readonly stories: Readonly<Record<string, Story>>;
}

export const sqlStories: Subject['stories'] = {
  'a cascade': [
    `create table trees (id bigint primary key, age int);
    create table leaves (id int primary key, tree bigint, foreign key (tree) references trees (id) on delete cascade);
    insert into trees values (1, 1), (9007199254740992, 1), (9007199254740993, 1); insert into leaves values (1, 1), (2, 9007199254740993)`,
    'delete from trees where id = 1; update trees set age = 2 where id = 9007199254740993',
  ],
  'swapped unique values and a generated column': [
    `create table ranks (id varchar(9) primary key, twice int generated always as (n * 2) stored, n int unique);
    insert into ranks (id, n) values ('é,''', 1), ('b', 2)`,
    'update ranks set n = n + 2; update ranks set n = 5 - n',
  ],
  'equal rows without a key': [
    `create table tags (name text); insert into tags values ('a'), ('a'), ('b'), (null), ('')`,
    `delete from tags where name <> 'b' or name is null; insert into tags values ('b'), ('B')`,
  ],
  'a truncation and a new table': [
    'create table drafts (id int primary key); insert into drafts values (1)',
    'truncate drafts; create table if not exists later (n int); insert into later values (1)',
  ],
};

/** Returns a function that takes a checkpoint, and resolves with the way back to it. */
export function rewinderCompliance({ protocol, database, execute, stories }: Subject) {
  const url = () => new URL(`store://${host}:${link.port}/${database}`);

  async function checkpoint(): Promise<() => Promise<void>> {
    const mirror = new Mirror();
    const own = await verifyOwnership(protocol, url(), { folders: [server.folder] });
    const { refresh, restore, close } = await own.openRewinder(mirror);
    onTestFinished(close);
    await refresh();
    mirror.forgetChanges();
    const takenAtMs = Date.now();
    return async () => {
      await refresh();
      await restore(
        mirror.changes().map((change) => ({ ...change, before: change.after, after: change.before })),
        takenAtMs,
      );
    };
  }

  test.each(Object.entries(stories))('a rewind undoes %s, as a reader sees it', async (_, [before, change]) => {
    await execute(before);
    const mirror = new Mirror();
    const store = await readers[protocol]!({ url: url(), mirror, isOwn: true, isIgnored: () => false });
    onTestFinished(store.close);
    const rows = () =>
      store
        .refresh()
        .then(() =>
          mirror.tables.flatMap((table) => [...mirror.rowsOf(table).values()].map((row) => table + row)).sort(),
        );
    const [rewind, original] = [await checkpoint(), await rows()];
    const changed = await execute(change).then(rows);
    expect(changed).not.toEqual(original);

    expect(await rewind().then(rows)).toEqual(original);
    expect(await execute(change).then(rows)).toEqual(changed);
    expect(await rewind().then(rewind).then(rows)).toEqual(original);
  });

  test('no rewinder opens on a server whose data lies in another folder', async () => {
    const refused = verifyOwnership(protocol, url(), { folders: [import.meta.dirname] });
    await expect(refused).rejects.toThrow(`keeps its data in "${server.folder}`);
  });

  const speaksSql = Object.keys(sqlStories).every((name) => name in stories);
  if (!speaksSql) return checkpoint;

  test('an edit changes its rows, unless a constraint refuses one of them', async () => {
    await execute(`create table crates (name varchar(9) primary key, apples int check (apples >= 0));
      create table labels (id int primary key, crate varchar(9), foreign key (crate) references crates (name));
      insert into crates values ('é'' 1', 10), ('b', 20); insert into labels values (1, 'b')`);
    const mirror = new Mirror();
    const own = await verifyOwnership(protocol, url(), { folders: [server.folder] });
    const { refresh, restore, edit, close } = await own.openRewinder(mirror);
    onTestFinished(close);
    await refresh();
    const table = mirror.tables.find((name) => name.endsWith('crates'))!;
    const keyOf = (apples: RegExp) => [...mirror.rowsOf(table)].find(([, row]) => apples.test(row))![0];
    const free = { table, key: keyOf(/,10\)?$/) };
    const labelled = { table, key: keyOf(/,20\)?$/) };
    const changesAfter = async (...edits: readonly RowEdit[]) => {
      mirror.forgetChanges();
      const isDone = await edit!(edits);
      await refresh();
      return [isDone, ...mirror.changes().map(({ after }) => after?.match(/,(\d+)\)?$/)?.[1])];
    };

    expect(await changesAfter({ ...free, cells: { apples: '2' } })).toEqual([true, '2']);
    // A rewind turns foreign keys off in its session.
    await restore(
      mirror.changes().map((change) => ({ ...change, before: change.after, after: change.before })),
      Date.now(),
    );
    await refresh();
    expect(await changesAfter(free, labelled)).toEqual([false]);
    expect(await changesAfter({ ...free, cells: { apples: '-1' } })).toEqual([false]);
    expect(await changesAfter(free)).toEqual([true, undefined]);
    expect(await changesAfter(free)).toEqual([false]);
  });

  test('a unique index refuses duplicates until it is dropped, unless the rows refuse it', async () => {
    await execute(`create table clubs (id int primary key); insert into clubs values (1);
      create table fans (club int, name varchar(9), foreign key (club) references clubs (id));
      insert into fans values (1, 'a'), (1, 'b')`);
    const rewind = await checkpoint();
    const own = await verifyOwnership(protocol, url(), { folders: [server.folder] });
    const { refresh, addUniqueIndex, close } = await own.openRewinder(new Mirror());
    onTestFinished(close);
    await refresh();
    const duplicate = () => execute(`insert into fans values (1, 'a')`);

    expect([await addUniqueIndex!('fans', ['club']), await addUniqueIndex!('fans', ['age'])]).toEqual([[], []]);
    const [index] = await addUniqueIndex!('FANS', ['club', 'NAME']);
    expect(index).toMatchObject({ table: 'fans', columns: ['club', 'name'] });
    await expect(duplicate()).rejects.toThrow(/duplicate/i);
    await index!.drop();
    await duplicate();
    await rewind();
    await expect(execute(`insert into fans values (2, 'c')`)).rejects.toThrow(/foreign key/i);
  });

  test('a rewind gives up behind a lock, and leaves no transaction of its own', async () => {
    await execute('create table doors (id int primary key)');
    const rewind = await checkpoint();
    await execute('insert into doors values (1)');
    await execute('begin; delete from doors');
    await expect(rewind()).rejects.toThrow('holds a lock');
    expect((await read()).inTransaction).toEqual([]);
  });
  return checkpoint;
}
