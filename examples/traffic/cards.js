// Gift cards. Two purchases at the same moment can spend the same money. FIXED=1 locks the card while it is checked.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import pg from 'pg';

const lock = process.env.FIXED === '1' ? 'for update' : '';

async function spend(db, id, { cents }) {
  const [card] = (await db.query(`select cents from cards where id = $1 ${lock}`, [id])).rows;
  if (card.cents < cents) return [402, { error: 'not enough left' }];
  await db.query('update cards set cents = cents - $2 where id = $1', [id, cents]);
  return [200, { spent: cents }];
}

async function route(db, request) {
  const [, things, id] = request.url.split('/');
  if (things !== 'cards') return [404, {}];
  if (request.method === 'GET') return [200, (await db.query('select * from cards where id = $1', [id])).rows[0]];
  if (id !== undefined) return spend(db, id, await json(request));
  return [201, (await db.query('insert into cards (cents) values (100) returning id')).rows[0]];
}

const log = (error) => console.error(error.stack);
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', log).on('connect', (db) => db.on('error', log));
await pool.query('create table if not exists cards (id serial primary key, cents int not null)');

// Each request is one transaction.
createServer(async (request, response) => {
  let db;
  try {
    db = await pool.connect();
    await db.query('begin');
    const [status, body] = await route(db, request);
    await db.query('commit');
    db.release();
    response.writeHead(status).end(JSON.stringify(body));
  } catch (error) {
    log(error);
    db?.release(error);
    response.writeHead(503).end();
  }
}).listen(process.env.PORT, process.env.HOST ?? '127.0.0.1');
