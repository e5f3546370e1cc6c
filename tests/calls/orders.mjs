// An order takes one piece from the stock, and a worker charges it. BUG names one bug; without it the application is sound.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const { BUG, DATABASE_URL, PAYMENTS_URL, PORT } = process.env;
const log = (error) => console.error(`Error: ${error.message}`);
const pool = new pg.Pool({ connectionString: DATABASE_URL, max: 4, connectionTimeoutMillis: 1_000 });
pool.on('connect', (db) => db.on('error', log));
if (BUG !== 'crash') pool.on('error', log);

async function transaction(work) {
  const db = await pool.connect();
  try {
    await db.query('begin');
    const result = await work(db);
    await db.query('commit');
    db.release();
    return result;
  } catch (error) {
    if (BUG !== 'leak') db.release(error);
    throw error;
  }
}

const seen = new Set();
async function order(db, product, name) {
  if (BUG === 'seen-first' && seen.size === seen.add(name).size) return [200, {}];
  const lock = ['race', 'mutex'].includes(BUG) ? '' : 'for update';
  const [{ stock }] = (await db.query(`select stock from products where id = $1 ${lock}`, [product])).rows;
  if ((await db.query('select from orders where name = $1', [name])).rowCount > 0) return [200, {}];
  if (stock === 0 && BUG !== 'unchecked') return [409, {}];
  await db.query('update products set stock = stock - 1 where id = $1', [product]);
  if (BUG === 'torn') await db.query('commit');
  await db.query('insert into orders (product, name) values ($1, $2)', [product, name]);
  return [201, {}];
}

const cache = new Map();
async function read(id) {
  if (BUG === 'stale-cache' && cache.has(id)) return cache.get(id);
  const { rows } = await pool.query('select name, stock from products where id = $1', [id]).catch((error) => {
    if (BUG === 'empty-read') return { rows: [] };
    throw error;
  });
  return cache.set(id, rows.length === 0 ? [404, {}] : [200, rows[0]]).get(id);
}

let turn = Promise.resolve();
async function route(request) {
  const [, things, id] = request.url.split('/');
  if (things !== 'products') return [404, {}];
  if (request.method === 'GET') return read(id);
  const { name } = await json(request);
  if (id === undefined)
    return [201, (await pool.query('insert into products (name) values ($1) returning id', [name])).rows[0]];
  const run = () => transaction((db) => order(db, id, name)).finally(() => cache.delete(id));
  turn = BUG === 'mutex' ? turn.then(run, run) : run();
  return turn;
}

async function charge() {
  const claim =
    BUG === 'lost-job'
      ? 'update orders set paid = true where not paid returning name'
      : 'select name from orders where not paid';
  for (const { name } of (await pool.query(claim)).rows) {
    const headers = BUG === 'double-charge' ? {} : { 'idempotency-key': name };
    const { ok } = await fetch(`${PAYMENTS_URL}/charges`, {
      method: 'POST',
      headers,
      body: name,
      signal: AbortSignal.timeout(5_000),
    });
    if (ok) await pool.query('update orders set paid = true where name = $1', [name]);
  }
}

async function migrate(db) {
  if ((await db.query(`select from pg_tables where tablename = 'products'`)).rowCount > 0) return;
  await db.query(
    'create table products (id serial primary key, name text, stock int default 1, token text default md5(random()::text))',
  );
  await db.query(
    'create table orders (id serial primary key, product int, name text, paid bool default false, at timestamptz default now())',
  );
}

const serve = (respond) =>
  createServer(async (request, response) => {
    const [status, body] = await respond(request).catch((error) => [503, { error: log(error) }]);
    response.writeHead(status).end(JSON.stringify(body));
  }).listen(PORT, '127.0.0.1');

let charges = 0;
const roles = {
  server: () => serve(route),
  payments: () => serve(async () => [201, { id: ++charges }]),
  migrate: () => (BUG === 'migration' ? migrate(pool) : transaction(migrate)).then(() => pool.end()),
  audit: async () => process.exit((await pool.query('select from products where stock < 0 limit 1')).rowCount),
  async worker() {
    for (;;) await Promise.all([charge().catch(log), sleep(100)]);
  },
};
await roles[process.argv[2]]();
