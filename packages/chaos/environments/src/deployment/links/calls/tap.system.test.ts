// The contract of `CallTap`, on real servers with real clients.
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { Agent, createServer as createHttpServer, request } from 'node:http';
import { type AddressInfo, connect, createServer } from 'node:net';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import type { TracedCall, Trap } from '@qflow/core';
import { findProgram } from '@qflow/host';
import { Redis } from 'ioredis';
import mysql from 'mysql2/promise';
// The index of pg does not load under the export conditions of our tests.
import PgClient from 'pg/lib/client.js';
import { beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { needs } from '../../../../../../../tests/support/needs.ts';
import {
  host,
  mariadbd,
  postgresProgram,
  run,
  type Server,
  startMariadb,
  startPostgres,
  startRedis,
  tappedLink,
} from './testing/servers.ts';

let server: Server;
let link: Awaited<ReturnType<typeof tappedLink>>;
const ended: TracedCall[] = [];

async function read() {
  const reading = await link.tap.read();
  ended.push(...reading.ended);
  return reading;
}
const calls = () => read().then(() => ended.filter(({ kind }) => kind !== 'housekeeping'));
const line = (call: TracedCall) =>
  [`${call.shape}:`, call.outcome, call.isEmpty && 'empty', call.isInTransaction && 'open', call.isDurable && 'durable']
    .filter(Boolean)
    .join(' ');
const lines = async () => (await calls()).map(line);
const until = <Value>(condition: () => Promise<Value>) => vi.waitUntil(condition, { timeout: 20_000, interval: 5 });
const trapped = () => until(() => read().then((reading) => ended.find(({ id }) => id === reading.trapped)));
const waiting = () => until(() => read().then(({ open, trapped }) => open.find(({ id }) => id === trapped)));
const trap = (action: Trap['action'], shape: string, more: Partial<Trap> = {}) =>
  link.tap.set({ from: ['web'], to: ['db'], occurrence: 1, skipsEmpty: false, action, shape, ...more });

/** A relay that keeps a digest of each direction, and counts the bytes of responses. */
async function witness(port: number) {
  const seen = { there: createHash('sha1'), back: createHash('sha1'), bytes: 0 };
  const relay = createServer({ noDelay: true }, (caller) => {
    const next = connect({ port, host, noDelay: true }).on('error', () => caller.destroy());
    caller.on('error', () => next.destroy()).on('data', (bytes) => seen.there.update(bytes));
    next.on('data', (bytes) => {
      seen.back.update(bytes);
      seen.bytes += bytes.length;
    });
    caller.pipe(next).pipe(caller);
  });
  await once(relay.listen(0, host), 'listening');
  onTestFinished(() => void relay.close());
  const digest = () => [seen.there, seen.back].map((hash) => hash.copy().digest('hex')).join();
  return { seen, digest, port: (relay.address() as AddressInfo).port };
}

/** Runs a client while a trap makes the proxy buffer each request, and compares the bytes on both sides. */
async function unchanged(use: (port: number) => Promise<unknown>) {
  const [before, behind] = [await witness(link.port), await witness(server.port)];
  await link.links.lead(1, { host, port: behind.port });
  await trap('cut', 'no call');
  await use(before.port);
  await until(async () => before.digest() === behind.digest());
  expect((await read()).open).toEqual([]);
}

interface Client {
  add(key: string): Promise<unknown>;
  count(key: string): Promise<number>;
  /** Runs BEGIN, COMMIT or their like. */
  control?(word: 'begin' | 'commit'): Promise<unknown>;
  kill(): void;
}

/** The shape of a call, and the message of the error that a trap gives it. */
type Expected = readonly [shape: string, error: RegExp];

function tapCompliance(
  start: () => Promise<Server>,
  open: (port: number) => Promise<Client>,
  { add, count, commit }: { add: Expected; count: Expected; commit?: Expected },
) {
  let keys = 0;
  let key: string;
  const stored = async () => (await open(server.port)).count(key);
  beforeAll(async () => {
    server = await start();
    link = await tappedLink(server.port);
    return () => Promise.all([link.links.close(), server.stop()]);
  }, 120_000);
  beforeEach(async () => {
    key = `k${++keys}`;
    await link.tap.release('lose');
    for (const callers of [['web'], []]) await link.tap.disconnect(callers);
    await link.links.lead(1, { host, port: server.port });
    await read();
    ended.length = 0;
  });

  test('calls are described, and their bytes pass unchanged', async () => {
    await unchanged(async (port) => {
      const client = await open(port);
      for (const step of [client.count, client.add, client.count]) await step(key);
    });
    expect(await lines()).toEqual([`${count[0]}: ok empty`, `${add[0]}: ok durable`, `${count[0]}: ok`]);
    expect((await calls())[1]).toMatchObject({
      from: 'web',
      to: 'db',
      kind: 'write',
      writes: [expect.stringMatching(/^notes/)],
    });
  });

  test('a held call has its effect, and no byte of its response arrives before the release', async () => {
    const { seen, port } = await witness(link.port);
    const client = await open(port);
    await trap('hold', add[0], { occurrence: 2 });
    await client.add(key);
    const { bytes } = seen;
    const adding = client.add(key);
    expect(await trapped()).toMatchObject({ outcome: 'ok', isDurable: true });
    expect([await (await open(link.port)).count(key), seen.bytes, (await read()).isQueuedBehind]).toEqual([
      2,
      bytes,
      false,
    ]);
    await link.tap.release('deliver');
    await adding;
  });

  test('a poll is held once it finds something, and the next trap delivers it', async () => {
    const client = await open(link.port);
    await trap('hold', count[0], { skipsEmpty: true });
    await client.count(key);
    await client.add(key);
    const counting = client.count(key);
    await trapped();
    await trap('cut', add[0], { from: ['worker'] });
    expect(await counting).toBe(1);
    await client.add(key);
    expect((await read()).trapped).toBeNull();
  });

  test.each([
    ['hold', 'ok', 1],
    ['cut', 'broken', 0],
  ] as const)('after %s and a reset, the call is %s with %i effects', async (action, outcome, effects) => {
    const client = await open(link.port);
    await trap(action, add[0]);
    const failing = expect(client.add(key)).rejects.toThrow();
    expect(await trapped()).toMatchObject({ outcome });
    await link.tap.release('lose');
    await failing;
    expect(await stored()).toBe(effects);
  });

  test('a held request has no effect, and traps step from it to its response and to the next call', async () => {
    const client = await open(link.port);
    await trap('hold-request', add[0]);
    const failing = expect(client.add(key).then(() => client.add(key))).rejects.toThrow();
    const { id } = await waiting();
    expect(await stored()).toBe(0);
    await trap('hold', add[0]);
    expect([(await trapped()).id, await stored()]).toEqual([id, 1]);
    await trap('hold-request', add[0]);
    expect((await waiting()).id).toBeGreaterThan(id);
    await link.tap.release('lose');
    await failing;
    expect(await stored()).toBe(1);
  });

  test('an error has no effect, and the same calls work afterwards', async () => {
    const client = await open(link.port);
    for (const [step, [shape, error]] of [
      [client.add, add],
      [client.count, count],
    ] as const) {
      await trap('error', shape);
      await expect(step(key)).rejects.toThrow(error);
      expect(line(await trapped())).toBe(`${shape}: error`);
    }
    await client.add(key);
    expect(await client.count(key)).toBe(1);
  });

  test('a disconnected caller reaches nothing until the list leaves it out', async () => {
    const client = await open(link.port);
    await link.tap.disconnect(['web']);
    await expect(client.add(key)).rejects.toThrow();
    await expect(open(link.port).then((next) => next.add(key))).rejects.toThrow();
    await link.tap.disconnect([]);
    expect(await (await open(link.port)).count(key)).toBe(0);
  });

  if (commit === undefined) return;

  test('a commit is named by its writes, and one that fails is rolled back', async () => {
    const client = await open(link.port);
    const transact = async () => {
      await client.control!('begin');
      await client.add(key);
      expect((await read()).inTransaction.map(line)).toEqual([`${add[0]}: ok open`]);
      await client.control!('commit');
    };
    await trap('error', commit[0]);
    await expect(transact()).rejects.toThrow(commit[1]);
    expect([line(await trapped()), await client.count(key)]).toEqual([`${commit[0]}: error`, 0]);
    await transact();
    expect([(await lines()).at(-1), await stored()]).toEqual([`${commit[0]}: ok durable`, 1]);
  });

  test('a failed write dooms its transaction', async () => {
    const client = await open(link.port);
    await trap('error', add[0], { occurrence: 2 });
    await client.control!('begin');
    await client.add(key);
    await expect(client.add(key)).rejects.toThrow(add[1]);
    await client.control!('commit').catch(() => {});
    expect([await stored(), (await calls()).some(({ isDurable }) => isDurable)]).toEqual([0, false]);
  });

  test('a caller that dies while it is held leaves nothing behind', async () => {
    const client = await open(link.port);
    await trap('hold', add[0]);
    await client.control!('begin');
    client.add(key).catch(() => {});
    await trapped();
    client.kill();
    await until(async () => (await read()).inTransaction.length === 0);
    expect([(await read()).open, await stored()]).toEqual([[], 0]);
  });
}

interface SqlClient {
  /** With values, the statement is a prepared one. */
  sql(text: string, values?: number[]): Promise<unknown[]>;
}

/** @param schema makes the table `seats` with a unique `n`, and the function `book(n)` that inserts one */
function commitCompliance(open: (port: number) => Promise<SqlClient>, schema: string, unsafe: readonly string[]) {
  let direct: SqlClient;
  const seats = async () => (await direct.sql('select n from seats')).length;
  beforeAll(async () => {
    direct = await open(server.port);
    await direct.sql(schema);
  });
  beforeEach(async () => void (await direct.sql('delete from seats')));

  describe.each([
    ['insert into seats values (?)', 'simple'],
    ['insert into seats values (?)', 'prepared'],
    ['select book (?)', 'simple'],
    ['select book (?)', 'prepared'],
  ])('the commit of "%s", %s,', (shape, form) => {
    const book = ({ sql }: SqlClient) => (form === 'simple' ? sql(shape.replace('?', '1')) : sql(shape, [1]));

    test('waits with the response, whose bytes are the usual ones, also for an error', async () => {
      const { seen, port } = await witness(link.port);
      const client = await open(port);
      const bytesOf = async (step: () => Promise<unknown>) => {
        seen.back = createHash('sha1');
        await step();
        // A driver reports an error before the last byte of its response.
        await client.sql('select 1');
        return seen.back.copy().digest('hex');
      };
      const duplicate = () => expect(book(client)).rejects.toThrow(/duplicate/i);
      await book(client);
      const refusal = await bytesOf(duplicate);
      await trap('hold-commit', shape);
      const refusing = bytesOf(duplicate);
      // A deferred constraint fails at the commit, and any other one before it.
      await until(() =>
        read().then(
          (reading) => reading.trapped !== null || ended.filter(({ outcome }) => outcome === 'error').length > 1,
        ),
      );
      await link.tap.release('deliver');
      expect([await refusing, (await lines()).at(-1)]).toEqual([refusal, `${shape}: error`]);

      await direct.sql('delete from seats');
      const success = [await bytesOf(() => book(client)), (await lines()).at(-1), 1];
      await direct.sql('delete from seats');
      await trap('hold-commit', shape);
      const { bytes } = seen;
      const booking = bytesOf(() => book(client));
      expect([await waiting(), await seats(), seen.bytes]).toMatchObject([{ canHoldCommit: true }, 0, bytes]);
      await link.tap.release('deliver');
      expect([await booking, (await lines()).at(-1), await seats()]).toEqual(success);
    });

    test('is lost with its connection', async () => {
      await trap('hold-commit', shape);
      const failing = expect(book(await open(link.port))).rejects.toThrow();
      await waiting();
      await link.tap.release('lose');
      await failing;
      await book(direct);
      expect(await seats()).toBe(1);
    });

    test('is not held after an error of the statement', async () => {
      const client = await open(link.port);
      await trap('hold-commit', shape);
      await expect(form === 'simple' ? client.sql(shape.replace('?', '0')) : client.sql(shape, [0])).rejects.toThrow(
        /constraint/i,
      );
      await book(client);
      expect([(await read()).trapped, await seats()]).toEqual([null, 1]);
    });
  });

  test('a call tells its comment, and that it was the victim of a deadlock', async () => {
    await direct.sql('insert into seats values (1), (2)');
    const clients = [await open(link.port), await open(link.port)];
    const remove = 'delete from seats where n = ? /*file=a.py*/';
    for (const [at, { sql }] of clients.entries()) await sql('begin').then(() => sql(remove, [1 + at]));
    await Promise.allSettled(clients.map(({ sql }, at) => sql(remove, [2 - at]).finally(() => sql('rollback'))));
    expect((await calls()).filter(({ error }) => error)).toMatchObject([{ error: 'deadlock', comment: 'file=a.py' }]);
  });

  test('no commit is held where a transaction of the proxy would change the call', async () => {
    const { sql } = await open(link.port);
    await trap('hold-commit', 'delete from seats');
    for (const text of [
      'begin',
      'delete from seats',
      'commit',
      'select count(*) from seats',
      'truncate seats',
      ...unsafe,
    ])
      await sql(text);
    expect((await calls()).filter(({ canHoldCommit }) => canHoldCommit)).toEqual([]);
  });
}

const [insert, select] = ['insert into notes values (?)', 'select * from notes where name = ?'];
const ofSql = {
  add: [insert, /deadlock/i],
  count: [select, /timeout|interrupted/],
  commit: ['commit [insert notes]', /deadlock/i],
} as const;

describe('PostgreSQL', needs(existsSync(postgresProgram('initdb')), 'PostgreSQL: apt-get install postgresql'), () => {
  const url = (port: number) => `postgres://postgres@${host}:${port}`;
  async function open(port: number) {
    const db = new PgClient(url(port)).on('error', () => {});
    await db.connect();
    return {
      db,
      add: (key: string) => db.query({ name: 'add', text: 'INSERT INTO public."notes" VALUES ($1)', values: [key] }),
      count: async (key: string) => (await db.query(`SELECT * FROM notes WHERE name = '${key}'`)).rows.length,
      control: (word: string) => db.query(word),
      sql: async (text: string, values?: number[]) => (await db.query(text.replace('?', '$$1'), values)).rows,
      kill: () => db.connection.stream.destroy(),
    };
  }
  tapCompliance(startPostgres, open, ofSql);
  commitCompliance(
    open,
    `create table seats (n int check (n > 0) unique deferrable initially deferred);
    create function book(int) returns int language sql as 'insert into seats values ($1) returning n'`,
    ['vacuum seats', 'do $$ begin commit; end $$'],
  );
  beforeAll(async () => void (await (await open(server.port)).db.query('create table notes (name text)')));

  test('a BEGIN in the failed batch still runs, and its isolation level chooses the error', async () => {
    const { db } = await open(link.port);
    const batch = 'begin isolation level serializable; delete from notes';
    await trap('error', batch);
    await expect(db.query(batch)).rejects.toMatchObject({ code: '40001' });
    await expect(db.query('select 1')).rejects.toMatchObject({ code: '25P02' });
    await db.query('commit');
    expect(await lines()).toEqual([`${batch}: error open`, 'commit [delete notes]: error']);
  });

  test('psycopg2 copies, listens and polls', async () => {
    const script = `import io, sys, psycopg2
db = psycopg2.connect(sys.argv[1]); c = db.cursor()
c.copy_expert('copy notes from stdin', io.StringIO('row\\n' * 50000))
c.execute('listen news'); c.execute('notify news'); db.commit()
c.execute('delete from notes where name = %s', ['x' * 100000]); db.commit(); assert db.notifies`;
    await unchanged((port) => run('/usr/bin/python3', ['-c', script, url(port)]));
    expect((await lines()).filter((one) => !one.startsWith('begin'))).toEqual([
      'copy notes from stdin: ok open',
      'notify news: ok open',
      'commit [copy notes, notify news]: ok durable',
      'delete from notes where name = ?: ok empty open',
      'commit [delete notes]: ok empty',
    ]);
  });
});

describe('MariaDB', needs(existsSync(mariadbd), 'MariaDB: apt-get install mariadb-server'), () => {
  async function open(port: number, compress = false) {
    const db = await mysql.createConnection({
      host,
      port,
      user: 'root',
      database: 'test',
      multipleStatements: true,
      compress,
    });
    db.on('error', () => {});
    return {
      db,
      add: (key: string) => db.execute('INSERT INTO `notes` VALUES (?)', [key]),
      count: async (key: string) => ((await db.query('SELECT * FROM notes WHERE name = ?', [key]))[0] as []).length,
      control: (word: string) => db.query(word),
      sql: async (text: string, values?: number[]) =>
        (await (values ? db.execute(text, values) : db.query(text)))[0] as [],
      kill: () => db.destroy(),
    };
  }
  tapCompliance(startMariadb, open, ofSql);
  commitCompliance(
    open,
    `create table seats (n int unique check (n > 0));
    create function book(seat int) returns int begin insert into seats values (seat); return seat; end`,
    ['lock tables seats write', 'delete from seats', 'unlock tables', 'select row_count()', 'delete from seats'],
  );
  beforeAll(async () => void (await (await open(server.port)).db.query('create table notes (name text)')));

  test('its own client has transactions without BEGIN, which DDL commits', async () => {
    const script =
      "set autocommit = 0; insert into notes values ('it\\'s'); commit; delete from notes; create table more (a int)";
    await unchanged((port) =>
      run('mariadb', ['--no-defaults', '-h', host, `-P${port}`, '-uroot', 'test', '-e', script]),
    );
    expect(await lines()).toEqual([
      `${insert}: ok open`,
      'commit [insert notes]: ok durable',
      'delete from notes: ok open',
      'create table more (a int): ok durable',
    ]);
  });

  test('packets of 16 MB, a local file and several results stay paired', async () => {
    await unchanged(async (port) => {
      const { db } = await open(port);
      await db.execute('select concat(?)', ['x'.repeat(2 ** 24 + 1)]);
      const infileStreamFactory = () => Readable.from(Array(300).fill(Buffer.from('\x03row\n')));
      await db.query({ sql: "load data local infile 'rows' into table notes", infileStreamFactory });
      await db.query('select * from notes; delete from notes');
    });
    expect(await lines()).toEqual([
      'select concat (?): ok',
      'load data local infile ? into table notes: ok durable',
      'select * from notes; delete from notes: ok durable',
    ]);
  });

  test('a compressed connection passes, and gives no calls', async () => {
    await unchanged(async (port) => (await open(port, true)).add('a'));
    expect([ended, await link.links.calls.traffic()]).toMatchObject([[], [{ protocol: 'unknown' }]]);
  });
});

describe('Redis', needs(Boolean(findProgram('redis-server')), 'Redis: apt-get install redis-server'), () => {
  async function open(port: number) {
    const db = new Redis({ host, port, lazyConnect: true, retryStrategy: () => null }).on('error', () => {});
    await db.connect();
    return {
      db,
      add: (key: string) => db.lpush(`notes:${key}`, 'secret'),
      count: (key: string) => db.llen(`notes:${key}`),
      control: (word: string) => db.call(word === 'begin' ? 'multi' : 'exec'),
      kill: () => db.stream.resetAndDestroy(),
    };
  }
  tapCompliance(startRedis, open, {
    add: ['LPUSH notes:#', /READONLY/],
    count: ['LLEN notes:#', /LOADING/],
    commit: ['EXEC [LPUSH notes:#]', /EXECABORT/],
  });

  test('a pop that began before the trap is held, and later replies wait in order', async () => {
    const { db } = await open(link.port);
    const replies = Promise.all([db.brpop('jobs', 0), db.echo('later')]);
    await until(async () => (await read()).open[0]?.isBlocking);
    await trap('hold', 'BRPOP jobs');
    await (await open(server.port)).db.lpush('jobs', 'job');
    expect([line(await trapped()), (await read()).isQueuedBehind]).toEqual(['BRPOP jobs: ok durable', true]);
    await link.tap.release('deliver');
    expect(await replies).toEqual([['jobs', 'job'], 'later']);
  });

  test('a script that the server does not know counts for nothing', async () => {
    const { db } = await open(link.port);
    await trap('error', 'EVAL lock:#', { occurrence: 2 });
    await expect(db.evalsha('0'.repeat(40), 1, 'lock:1')).rejects.toThrow('NOSCRIPT');
    await db.eval('return 1', 1, 'lock:2');
    await expect(db.eval('return 1', 1, 'lock:3')).rejects.toThrow('READONLY');
    expect(await lines()).toEqual(['EVAL lock:#: ok durable', 'EVAL lock:#: error']);
  });
});

describe('HTTP', () => {
  async function start(): Promise<Server> {
    const posted: unknown[] = [];
    const api = createHttpServer(({ method, url }, response) => {
      if (method === 'POST') posted.push(url);
      if (method === 'PUT') response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync('done'));
      else response.end(JSON.stringify(posted.filter((one) => one === url)));
    });
    await once(api.listen(0, host), 'listening');
    return { port: (api.address() as AddressInfo).port, stop: async () => api.close().closeAllConnections() };
  }
  async function open(port: number): Promise<Client> {
    const agent = new Agent({ keepAlive: true });
    const send = (method: string, body?: string) => async (key: string) => {
      const [response] = await once(
        request({ host, port, agent, method, path: `/notes/${key}?a=b` }).end(body),
        'response',
      );
      const content = await text(response);
      if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`);
      return JSON.parse(content).length;
    };
    return { add: send('POST', 'note'), count: send('GET'), kill: () => agent.destroy() };
  }
  tapCompliance(start, open, { add: ['POST /notes/#', /503/], count: ['GET /notes/#', /503/] });

  test('a response that ends with its connection is held with that end, and the write keeps its payload', async () => {
    await trap('hold', 'PUT /v1/charges/#');
    const caller = connect(link.port, host);
    caller.write('PUT /v1/charges/ch_1 HTTP/1.0\r\nIdempotency-Key: once\r\nContent-Length: 3\r\n\r\npay');
    const response = text(caller);
    expect((await trapped()).http).toEqual({
      method: 'PUT',
      target: '/v1/charges/ch_1',
      idempotencyKey: 'once',
      request: 'pay',
      response: 'done',
    });
    expect(caller.bytesRead).toBe(0);
    await link.tap.release('deliver');
    expect(await response).toContain('200 OK');
  });
});
