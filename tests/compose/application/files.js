// Keeps each upload as a row and as a file of an unprivileged user. It notes each write in an open log, and in a bind mount.
import { appendFileSync, chownSync, openSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import pg from 'pg';

const logs = ['/uploads/.log', '/notes/log'];
const open = logs.map((path) => openSync(path, 'a'));
chownSync('/uploads', 1_000, 1_000);
process.setuid(1_000);
const pool = new pg.Pool();
await pool.query('create table files (name text primary key)');

createServer(async ({ method, url }, response) => {
  const name = url.slice(1);
  if (method === 'PUT') {
    await pool.query('insert into files values ($1)', [name]);
    writeFileSync(`/uploads/${name}`, name, { mode: 0o600 });
  } else if (method === 'DELETE') {
    await pool.query('delete from files where name = $1', [name]);
    rmSync(`/uploads/${name}`);
  }
  if (method !== 'GET') for (const log of open) appendFileSync(log, name);
  const rows = (await pool.query('table files')).rows.map((row) => row.name);
  const files = readdirSync('/uploads').flatMap((one) =>
    one === '.log' ? [] : readFileSync(`/uploads/${one}`, 'utf8'),
  );
  response.end(JSON.stringify({ rows, files, logs: logs.map((path) => readFileSync(path, 'utf8')) }));
}).listen(3000);
