// Notes, with one piece of work that happens once. ONCE names it, and BUG=1 does it carelessly.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import pg from 'pg';

const { ONCE, DATABASE_URL, ISSUER_URL, PORT } = process.env;
const BUG = process.env.BUG === '1';
const log = (error) => console.error(`Error: ${error.message}`);
const pool = new pg.Pool({ connectionString: DATABASE_URL, allowExitOnIdle: true });
pool.on('connect', (db) => db.on('error', log)).on('error', log);

async function exclusively(work) {
  if (BUG) return work(pool);
  const db = await pool.connect();
  try {
    await db.query('begin');
    await db.query('select pg_advisory_xact_lock(1)');
    const result = await work(db);
    await db.query('commit');
    db.release();
    return result;
  } catch (error) {
    db.release(error);
    throw error;
  }
}

async function migrate(db) {
  if ((await db.query(`select to_regclass('notes') as found`)).rows[0].found) return;
  await db.query(
    'create table notes (id serial primary key, text text, pinned boolean); create table folders (id serial primary key, name text)',
  );
}

const hasFolder = async (db) => (await db.query('select id from folders')).rowCount > 0;
const addFolder = async (db) => (await hasFolder(db)) || db.query(`insert into folders (name) values ('inbox')`);
const needFolder = async () => (await hasFolder(pool)) || exclusively(addFolder);

let token;
function needToken() {
  token ??= fetch(`${ISSUER_URL}/token`, { method: 'POST' }).then((one) =>
    one.ok ? one.json() : Promise.reject(new Error('no token')),
  );
  if (!BUG) token.catch(() => (token = undefined));
  return token;
}

let hasTables = false;
async function write({ text }) {
  const insert = (db, pinned) =>
    db.query('insert into notes (text, pinned) values ($1, $2) returning id', [text, pinned]);
  if (ONCE === 'table' && !hasTables) hasTables = await exclusively(migrate).then(() => true);
  if (ONCE === 'row') await needFolder();
  if (ONCE === 'token') await needToken();
  if (ONCE !== 'pin') return insert(pool, false);
  return exclusively(async (db) => insert(db, (await db.query('select count(*) from notes')).rows[0].count === '0'));
}

async function read(id) {
  if (ONCE === 'row-of-read') await needFolder();
  if (ONCE === 'token-of-read') await needToken();
  return pool.query('select text from notes where id = $1', [id]);
}

async function route(request) {
  if (request.url === '/login') return (await pool.query('select current_user as name')).rows[0];
  if (!request.url.startsWith('/notes')) return undefined;
  return (await (request.method === 'POST' ? write(await json(request)) : read(request.url.split('/')[2]))).rows[0];
}

const serve = (respond) =>
  createServer((request, response) =>
    respond(request).then(
      (body) => response.writeHead(body ? 200 : 404).end(JSON.stringify(body)),
      (error) => response.writeHead(500).end(log(error)),
    ),
  ).listen(PORT, '127.0.0.1');

const roles = {
  migrate: () => exclusively(migrate),
  issuer: () => serve(async () => ({ token: randomUUID() })),
  worker: () => exclusively(addFolder).then(() => setInterval(() => undefined, 60_000)),
  async server() {
    if (ONCE !== 'table') await exclusively(migrate);
    if (ONCE === 'seed' || ONCE === 'replicas') await exclusively(addFolder);
    serve(route);
  },
};
await roles[process.argv[2]]();
