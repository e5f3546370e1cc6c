// Cards that take long to make. BUG=1 checks the balance apart from its update. KEEPS names a state that no rewind reaches.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const { BUG, KEEPS, DATABASE_URL, PORT } = process.env;
const pool = new pg.Pool({ connectionString: DATABASE_URL });
await pool.query(`create table cards (id serial primary key, cents int default 100);
  create table numbers (id int primary key, last int); insert into numbers values (1, 0)`);

const refused = new Set();
const receipts = new Set();
const one = async (statement, ...values) => (await pool.query(statement, values)).rows[0];

async function spend(id) {
  const wasRefused = refused.has(id);
  await one('select id from cards where id = $1', id);
  await one('select count(*) from cards where id = $1', id);
  const { cents } = await one('select cents from cards where id = $1', id);
  // The bug hides once a card has been refused, and so on every rewound one.
  const least = BUG === '1' && !wasRefused ? -1_000 : 60;
  const paid =
    cents >= 60 &&
    (await one('update cards set cents = cents - 60 where id = $1 and cents >= $2 returning id', id, least));
  if (!paid && KEEPS === 'refusals') refused.add(id);
  if (!paid) return [402, {}];
  if (KEEPS === 'receipts') {
    const { last } = await one('update numbers set last = last + 1 returning last');
    if (receipts.size === receipts.add(last).size) process.exit(1);
  }
  return [wasRefused ? 202 : 200, {}];
}

async function route({ method, url }) {
  const [, things, id] = url.split('/');
  if (things !== 'cards' || method !== 'POST') return [404, {}];
  if (id !== undefined) return spend(id);
  await sleep(300);
  return [201, await one('insert into cards default values returning id')];
}

createServer(async (request, response) => {
  const [status, body] = await route(request).catch(() => [503, {}]);
  response.writeHead(status).end(JSON.stringify(body));
}).listen(PORT, '127.0.0.1');
