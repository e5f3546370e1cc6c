// The count of a bill's payments may lag, and "move" deadlocks with "return". With BUG=1 a repeated payment is booked twice.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import pg from 'pg';

const { BUG, PORT, DATABASE_URL } = process.env;
const pool = new pg.Pool({ connectionString: DATABASE_URL }).on('error', console.error);
await pool.query(`create table if not exists bills (id serial primary key, payments int default 0, cents int default 0);
  create table if not exists credits (id int primary key, cents int default 0);
  create table if not exists payments (bill int, reference text ${BUG === '1' ? '' : 'unique'})`);

const first = async (sql, ...values) => (await pool.query(sql, values)).rows[0];

async function book(id, reference) {
  if (await first('select from payments where reference = $1', reference)) return undefined;
  return await first('insert into payments values ($1, $2) on conflict do nothing returning bill', id, reference);
}

async function recount(id) {
  const { count } = await first('select count(*) from payments where bill = $1', id);
  await first('update bills set payments = $2 where id = $1', id, count);
  return {};
}

async function transfer(id, from, to) {
  const db = await pool.connect();
  try {
    await db.query('begin');
    await db.query(`update ${from} set cents = cents - 5 where id = $1`, [id]);
    await db.query(`update ${to} set cents = cents + 5 where id = $1 /*file='transfers.js%3A7'*/`, [id]);
    await db.query('commit');
    return {};
  } finally {
    db.release(true);
  }
}

async function route(request) {
  const [, , id = 0, action] = request.url.split('/');
  if (request.method === 'GET') return (await first('select * from bills where id = $1', id)) ?? {};
  if (action === 'pay') return (await book(id, (await json(request)).reference)) && (await recount(id));
  if (action === 'move') return await transfer(id, 'bills', 'credits');
  if (action === 'return') return await transfer(id, 'credits', 'bills');
  return first(
    'with bill as (insert into bills default values returning id) insert into credits select id from bill returning id',
  );
}

createServer(async (request, response) => {
  try {
    const body = await route(request);
    response.writeHead(body === undefined ? 409 : 200).end(JSON.stringify(body));
  } catch (error) {
    console.error(error.stack);
    response.writeHead(500).end();
  }
}).listen(PORT, '127.0.0.1');
