import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { connect } from 'node:net';
// The index of pg does not load under the export conditions of our tests.
import PgClient from 'pg/lib/client.js';
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import {
  calls,
  line,
  lines,
  link,
  read,
  server,
  trap,
  trapped,
  until,
  waiting,
  withServer,
} from '../compliance/link.ts';
import { host, postgresProgram, startPostgres } from '../testing/servers.ts';
import { codeIn, message } from './messages.ts';

const [sync, flush] = [message('S', ''), message('H', '')];
const execute = (rows = 0) => message('E', `\0\0\0\0${String.fromCharCode(rows)}`);
const bound = (sql: string) => Buffer.concat([message('P', `\0${sql}\0\0\0`), message('B', '\0'.repeat(8))]);
const statement = (sql: string) => Buffer.concat([bound(sql), execute()]);

const [look, take, note] = ['select n from cards', 'update cards set n = n - n', 'insert into notes default values'];
const commit = 'commit [update cards, insert notes]';

/** A client that sends the messages of a test as they are. `seen` has the type of each response, with a code or a status. */
async function open(port = link.port) {
  const socket = connect({ port, host, noDelay: true }).on('error', () => {});
  onTestFinished(() => void socket.destroy());
  const seen: string[] = [];
  let unread = Buffer.alloc(0);
  socket.on('data', (bytes) => {
    unread = Buffer.concat([unread, bytes]);
    while (unread.length >= 5 && unread.length > unread.readUInt32BE(1)) {
      const text = unread.toString('latin1', 0, 1 + unread.readUInt32BE(1));
      const [type, body] = [text[0]!, text.slice(5)];
      seen.push(type === 'E' ? codeIn(body)! : type === 'Z' ? `Z${body}` : type);
      unread = unread.subarray(text.length);
    }
  });
  /** Resolves with the responses, once one of them matches. */
  async function send(last: RegExp, ...messages: readonly Buffer[]): Promise<string> {
    seen.length = 0;
    socket.write(Buffer.concat(messages));
    await until(async () => last.test(seen.join(' ')));
    return seen.join(' ');
  }
  await once(socket, 'connect');
  await send(/Z/, message('x', '\0\x03\0\0user\0postgres\0\0').subarray(1));
  return { send, seen };
}

async function direct(sql: string) {
  const db = new PgClient(`postgres://postgres@${host}:${server.port}`);
  await db.connect();
  return (await db.query(sql).finally(() => db.end())).rows;
}
const notes = async () => (await direct('select 1 from notes')).length;

describe('a pipeline', needs(existsSync(postgresProgram('initdb')), 'PostgreSQL: apt-get install postgresql'), () => {
  withServer(startPostgres);
  beforeEach(async () => {
    await direct(`drop table if exists cards, notes; create table cards as select 100 as n;
      create table notes (n serial unique deferrable initially deferred)`);
  });

  test('has a call for each statement, and one for the Sync that commits them', async () => {
    await (await open()).send(/Z/, ...[look, take, note].map(statement), sync);

    expect(await lines()).toEqual([
      `${look}: ok open`,
      `${take}: ok open`,
      `${note}: ok open`,
      `${commit}: ok durable`,
    ]);
  });

  test('has the same calls where its caller waits for each result', async () => {
    const { send } = await open();
    for (const sql of [look, take, note]) await send(/C/, statement(sql), flush);
    await send(/Z/, sync);

    expect(await lines()).toEqual([
      `${look}: ok open`,
      `${take}: ok open`,
      `${note}: ok open`,
      `${commit}: ok durable`,
    ]);
  });

  test('of one statement keeps its call, with a BEGIN ahead of it or a cursor', async () => {
    const { send } = await open();
    await send(/Z/, statement(take), flush, sync);
    await send(/s/, bound(look), execute(1), flush);
    await send(/Z/, execute(1), sync);
    await send(/Z/, statement('begin'), statement(note), sync);

    expect(await lines()).toEqual([`${take}: ok durable`, `${look}: ok`, `begin; ${note}: ok open`]);
    expect((await calls()).filter((call) => call.hasSeveralStatements)).toEqual([]);
  });

  test('keeps a flushed result from its caller during a hold', async () => {
    const { send, seen } = await open();
    await trap('hold', look);
    const looking = send(/C/, statement(look), flush);

    expect([line(await trapped()), seen]).toEqual([`${look}: ok open`, []]);
    await link.tap.release('deliver');
    expect(await looking).toBe('1 2 D C');
  });

  test.each([
    ['one Sync', [], /Z/],
    ['a Sync each', [sync], /Z.*Z.*Z/],
  ])('with %s keeps its later statements from the server during a hold', async (_, between, last) => {
    const copy = 'insert into notes select n from cards';
    const messages = [statement(look), ...between, statement(look), ...between, statement(copy), sync];
    const expected = await (await open(server.port)).send(last, ...messages);
    await trap('hold', look, { occurrence: 2 });
    const sending = (await open()).send(last, ...messages);
    await trapped();
    await direct('update cards set n = 7');

    expect(await read()).toMatchObject({ open: [], isQueuedBehind: false });
    await link.tap.release('deliver');
    expect([await sending, await direct('select n from notes order by n')]).toEqual([expected, [{ n: 7 }, { n: 100 }]]);
  });

  test.each([
    ['hold', note, 0],
    ['hold', commit, 1],
    ['cut', note, 0],
    ['cut', commit, 0],
  ] as const)('after %s at "%s" and a reset, it has left %i notes', async (action, shape, count) => {
    const { send } = await open();
    await trap(action, shape);
    await send(/^/, statement(take), statement(note), sync);
    await trapped();
    await link.tap.release('lose');

    expect(await notes()).toBe(count);
  });

  test.each([
    [take, '1 2 40P01 ZI'],
    [note, '1 2 C 1 2 40P01 ZI'],
    [commit, '1 2 C 1 2 C 40P01 ZI'],
  ])('is rolled back after an error at "%s"', async (shape, responses) => {
    const { send } = await open();
    await trap('error', shape);

    expect(await send(/Z/, statement(take), statement(note), sync)).toBe(responses);
    expect([line(await trapped()), (await lines()).at(-1)]).toEqual([
      expect.stringContaining(`${shape}: error`),
      `${commit}: error`,
    ]);
    expect([await notes(), (await read()).open, (await read()).inTransaction]).toEqual([0, [], []]);
  });

  test('skips the rest after a failed COMMIT in its middle, as it does after a real failure', async () => {
    const twice = 'insert into notes values (0), (0)';
    const around = (sql: string) => [...['begin', take, sql, 'commit', note].map(statement), sync];
    const expected = await (await open(server.port)).send(/Z/, ...around(twice));
    await trap('error', commit);

    expect(await (await open()).send(/Z/, ...around(note))).toBe(expected.replace('23505', '40P01'));
    expect([await notes(), (await read()).open]).toEqual([0, []]);
  });

  test('of a bulk load has a hundred single calls, and says where no hold fits', async () => {
    await (await open()).send(/Z/, ...Array(500).fill(statement(note)), statement(take), sync);

    expect((await calls()).slice(98)).toMatchObject([
      { shape: note },
      { shape: `${note}; ${take}`, hasSeveralStatements: true },
      { kind: 'commit', isDurable: true },
    ]);
  });

  test('in one simple query is one call, which says so', async () => {
    await (await open()).send(/Z/, message('Q', `${take}; ${note}\0`));

    expect(await calls()).toMatchObject([{ shape: `${take}; ${note}`, hasSeveralStatements: true }]);
  });

  test.each([
    [`${look}; ${note}`, `${look}; ${note}`],
    [`set lock_timeout = 0; ${note}; ${look}`, `${note}; ${look}`],
    [`BEGIN; ${look}; ${note}; COMMIT;`, `begin; ${look}; ${note}; commit [insert notes]`],
  ])('in the simple query "%s" is held before its commit, and gets the usual responses', async (text, shape) => {
    const query = message('Q', `${text}\0`);
    const expected = await (await open(server.port)).send(/Z/, query);
    const { send, seen } = await open();
    await trap('hold-commit', shape);
    const sending = send(/Z/, query);
    await waiting();

    expect([await notes(), seen.join()]).toEqual([1, expect.not.stringContaining('Z')]);
    await link.tap.release('deliver');
    expect([await sending, await notes()]).toEqual([expected, 2]);
    expect(await calls()).toMatchObject([{ isDurable: true, isInTransaction: false }]);
  });

  test('in a simple query with its own transaction is not held after an error, and leaves no row', async () => {
    await trap('hold-commit', `begin; ${note}; select n from missing; commit [insert notes]`);

    const responses = await (await open()).send(/Z/, message('Q', `begin; ${note}; select n from missing; commit\0`));

    expect([responses, await notes(), (await read()).trapped]).toEqual(['C C 42P01 ZI', 0, null]);
  });

  test.each([`${note}; commit; ${note}`, `begin; ${note}`, `begin; ${note}; commit; begin; ${note}; commit`])(
    'in the simple query "%s" is not one transaction, so no commit is held',
    async (text) => {
      await (await open()).send(/Z/, message('Q', `${text}\0`));

      expect((await calls()).filter(({ canHoldCommit }) => canHoldCommit)).toEqual([]);
    },
  );
});
