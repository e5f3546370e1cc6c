// The contract of `Store`, on real servers.
import type { CallProtocol } from '@qflow/core';
import { expect, onTestFinished, test } from 'vitest';
import { Mirror, readers, type StoreOptions, StoreTooLarge } from '../readers/index.ts';
import { LARGE_ROWS } from '../state/store.ts';
import { host } from '../testing/servers.ts';
import { ended, link, read, server } from './link.ts';

interface Subject {
  readonly protocol: CallProtocol;
  readonly database: string;
  execute(text: string): Promise<unknown>;
  /** The first makes the values 10 and 20. The second changes 10 to 11, removes 20 and adds 30. */
  readonly edits: readonly [string, string];
  /** The first makes the table `large` too large, and the second removes it. */
  readonly flood: readonly [string, string];
  /** Matches the shape of a call that changes its session beyond the transaction. */
  readonly sessionState: RegExp;
}

export const sqlEdits = [
  'create table items (id int primary key, value int); insert into items values (1, 10), (2, 20)',
  'update items set value = 11 where id = 1; delete from items where id = 2; insert into items values (3, 30)',
] as const;

/** Returns the means for the protocol's own tests of its reader. */
export function readerCompliance({ protocol, database, execute, edits, flood, sessionState }: Subject) {
  async function reader(port = server.port, options: Partial<StoreOptions> = {}) {
    const [url, mirror] = [new URL(`store://${host}:${port}/${database}`), new Mirror()];
    const store = await readers[protocol]!({ url, mirror, isOwn: true, isIgnored: () => false, ...options });
    onTestFinished(() => store.close());
    return { store, mirror };
  }

  async function changesBy(text: string, options?: Partial<StoreOptions>) {
    const { store, mirror } = await reader(server.port, options);
    await store.refresh();
    mirror.forgetChanges();
    await execute(text);
    await store.refresh();
    return mirror.changes().map(({ key, before, after, ...rest }) => ({
      ...rest,
      before: before && JSON.parse(before),
      after: after && JSON.parse(after),
    }));
  }

  /** Each change of the column `value`, as in "items 10>11". */
  const valuesBy = async (...given: Parameters<typeof changesBy>) =>
    (await changesBy(...given))
      .map(({ table, before, after }) => `${table} ${before?.value ?? ''}>${after?.value ?? ''}`)
      .sort();

  test.each([true, false])(
    'the reader leaves no session state, also after an error (own server: %s)',
    async (isOwn) => {
      const { store } = await reader(link.port, { isOwn });
      for (const use of [store.refresh, store.hasLockWait, store.sessionLocks, store.schema, store.references])
        await use?.();
      expect((await read()).inTransaction).toEqual([]);
      await execute(flood[0]);
      onTestFinished(async () => void (await execute(flood[1])));
      await expect(store.refresh()).rejects.toThrow(new StoreTooLarge('large'));

      expect((await read()).inTransaction).toEqual([]);
      expect(
        ended.filter(
          ({ shape, kind, isInTransaction }) => kind === 'write' || (!isInTransaction && sessionState.test(shape)),
        ),
      ).toEqual([]);
      await (await reader(server.port, { isIgnored: (table) => table === 'large' })).store.refresh();
    },
  );

  test('the reader shows an insert, an update and a deletion that leave the count as it was', async () => {
    await execute(edits[0]);
    expect((await valuesBy(edits[1])).map((one) => one.split(' ')[1])).toEqual(['10>11', '20>', '>30']);
  });

  if (edits === sqlEdits) {
    test('the reader shows equal rows of a new table without a key', async () => {
      expect(await valuesBy('create table keyless (value int); insert into keyless values (1), (1)')).toEqual([
        'keyless >1',
        'keyless >1',
      ]);
      expect(await valuesBy('delete from keyless')).toEqual(['keyless 1>', 'keyless 1>']);
    });

    test('the reader lists the foreign keys of one column', async () => {
      await execute(`create table owners (id int primary key, a int, unique (id, a));
        create table pets (owner int, a int, foreign key (owner) references owners (id), foreign key (owner, a) references owners (id, a))`);
      const { store } = await reader();
      await store.refresh();
      expect(await store.references!()).toEqual([
        { table: 'pets', column: 'owner', target: 'owners', targetColumn: 'id' },
      ]);
    });
  }

  /**
   * For a reader of SQL that skips large tables by the server's log.
   * @param steps further ways to change the table `wide`, in one session
   */
  function skipsUnchanged(open: () => Promise<(sql: string) => Promise<unknown>>, steps: readonly string[]): void {
    test('the reader misses no change of a large table', async () => {
      const [sql, other] = [await open(), await open()];
      const rows = Array.from({ length: LARGE_ROWS + 100 }, (_, id) => `(${id}, ${id === 0 ? 1 : null}, 0)`);
      await sql(`create table ticks (n int); create table roots (id int primary key);
        create table stems (id int primary key, foreign key (id) references roots (id) on delete cascade);
        create table wide (id int primary key, stem int, value int, foreign key (stem) references stems (id) on delete cascade);
        insert into roots values (1); insert into stems values (1); insert into wide values ${rows}`);
      const { store, mirror } = await reader();
      const tick = () => other('insert into ticks values (1)').then(store.refresh);
      const cascade = 'delete from roots';
      const lateCommit = ['begin; update wide set value = 1 where id = 1', 'commit'];
      for (const step of [cascade, ...lateCommit, ...steps, 'truncate wide']) {
        for (let times = 0; times < 3; times++) await tick();
        await sql(step);
        await store.refresh();
        const fresh = await reader();
        await fresh.store.refresh();
        const [found, expected] = [mirror, fresh.mirror].map((one) => [...one.rowsOf('wide').values()].sort().join());
        expect(found === expected, step).toBe(true);
      }
    });
  }
  return { reader, changesBy, valuesBy, skipsUnchanged };
}
