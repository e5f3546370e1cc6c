// Notes that survive each single fault of a write. BUG names a defect that only another kind of case shows.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const { PORT, DB, BUG, STARTS_ONCE, START_MS = 0 } = process.env;
await sleep(Number(START_MS));
const pool = new pg.Pool({ connectionString: DB, connectionTimeoutMillis: 200 });
if (BUG !== 'idle') pool.on('error', () => undefined);
pool.on('connect', (client) => client.on('error', () => undefined));
await pool.query(`create table ${STARTS_ONCE ? '' : 'if not exists'} notes (id serial primary key, text text)`);
await pool.query(`create table if not exists settings as select 'Dear' as greeting`);

let settings;
function loadSettings() {
  settings ??= pool.query('select greeting from settings').catch((error) => {
    if (BUG !== 'first-use') settings = undefined;
    throw error;
  });
  return settings;
}

let loaded;
async function add() {
  if (BUG !== 'first-race' || settings === undefined) loaded = await loadSettings();
  const { greeting } = loaded.rows[0];
  const client = await pool.connect();
  try {
    const { rows } = await client.query('insert into notes (text) values ($1) returning id', [greeting]);
    client.release();
    return rows[0];
  } catch (error) {
    if (BUG !== 'series') client.release(true);
    throw error;
  }
}

async function read(id) {
  const query = pool.query('select text from notes where id = $1', [id]);
  return (await (BUG === 'read' ? query.catch(() => ({ rows: [] })) : query)).rows[0];
}

createServer(async ({ method, url }, response) => {
  try {
    const body = await (method === 'POST' ? add() : read(Number(url.split('/')[2] ?? 0)));
    response.writeHead(body ? 200 : 404).end(JSON.stringify(body));
  } catch (error) {
    if (BUG === 'logins' && error.code === '57P03') process.exit(1);
    response.writeHead(error instanceof TypeError ? 500 : 503).end();
  }
}).listen(PORT, '127.0.0.1');
