// Tickets, in many builds. BUILD names the way in which a request takes its connections, or calls the printer.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const { PORT, DB, PRINTER, BUILD, POOL_TIMEOUT_MS = 0 } = process.env;
const pool = new pg.Pool({ connectionString: DB, max: 4, connectionTimeoutMillis: Number(POOL_TIMEOUT_MS) });
pool.on('error', () => undefined).on('connect', (client) => client.on('error', () => undefined));
await pool.query('create table if not exists tickets (id serial primary key, seat text)');
await pool.query(`create table if not exists halls as select 'east' as name`);

const insert = async (db = pool) => (await db.query(`insert into tickets (seat) values ('a') returning id`)).rows[0];
const lookUp = (db) => db.query('select name from halls');
const lock = (db) => db.query('select name from halls for update');
const print = (signal) => fetch(`${PRINTER}/prints`, { method: 'POST', signal }).then((answer) => answer.text());
const refuse = (status) => Promise.reject(Object.assign(new Error('refused'), { status }));

async function withClient(work, connecting = pool.connect()) {
  const client = await connecting;
  return work(client).finally(() => client.release());
}

const inTransaction = (work) =>
  withClient(async (client) => {
    await client.query('begin');
    return work(client).finally(() => client.query('commit'));
  });

let last = Promise.resolve();
function inTurn(work) {
  const result = last.then(work);
  last = result.catch(() => undefined);
  return result;
}

async function withJob(start) {
  const ticket = await insert();
  sleep(20)
    .then(start)
    .catch(() => undefined);
  return ticket;
}

let active = 0;
let closedUntil = 0;
async function closing(status, ms) {
  if (active > 8) closedUntil = Date.now() + ms;
  if (Date.now() < closedUntil) return refuse(status);
  active += 1;
  return insert().finally(() => active--);
}

const otherPool = new pg.Pool({ connectionString: DB, max: 2 });
const builds = {
  plain: insert,
  nested: () =>
    inTransaction((db) =>
      lock(db)
        .then(() => lookUp(pool))
        .then(() => insert(db)),
    ),
  'nested without a transaction': () => withClient((db) => lookUp(db).then(() => insert())),
  'two pools': () => inTransaction((db) => lookUp(otherPool).then(() => insert(db))),
  'late connection': () => withClient(insert, Promise.race([pool.connect(), sleep(1_000).then(() => refuse(503))])),
  'lost permit': () => (++active > 12 ? refuse(503) : insert().finally(() => active--)),
  'rate limit': () => closing(429, 600_000),
  breaker: () => closing(503, 12_000),
  slow: () => inTurn(() => sleep(300).then(() => insert())),
  'one queue': () => withJob(() => inTurn(() => print())),
  'one queue with a timeout': () => withJob(() => inTurn(() => print(AbortSignal.timeout(1_500)))),
  'parallel jobs': () => withJob(() => print()),
  mutex: () => inTurn(() => print().then(() => insert())),
  'row lock': () =>
    inTransaction((db) =>
      lock(db)
        .then(() => print())
        .then(() => insert(db)),
    ),
  'one thread': () => print().then(() => insert()),
};

const read = async (id) => (await pool.query('select seat from tickets where id = $1', [id])).rows[0];

createServer(async ({ method, url }, response) => {
  const [, route, id = 0] = url.split('/');
  const handle = () => (method === 'POST' ? builds[route === 'tickets' ? BUILD : 'plain']() : read(Number(id)));
  try {
    const body = await (BUILD === 'one thread' ? inTurn(handle) : handle());
    response.writeHead(body ? 200 : 404).end(JSON.stringify(body));
  } catch ({ status = 503 }) {
    response.writeHead(status).end();
  }
}).listen(PORT, '127.0.0.1');
