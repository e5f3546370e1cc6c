// Stores each order, and books it at a server of the developer's, through a Unix socket. WAY names the client.
import { execFile } from 'node:child_process';
import { Agent, createServer, get } from 'node:http';
import { promisify } from 'node:util';
import pg from 'pg';

const { BOOKS, DB, PORT, WAY } = process.env;
const db = new pg.Pool({ connectionString: DB }).on('error', console.error);
await db.query('create table if not exists orders (id serial primary key)');

const agent = new Agent({ keepAlive: true });
const ways = {
  // No adapter runs in this program.
  curl: () => promisify(execFile)('curl', ['--fail', '--unix-socket', BOOKS, 'http://books/']),
  pool: () =>
    new Promise((resolve, reject) =>
      get({ socketPath: BOOKS, agent }, (response) => response.resume().on('end', resolve)).on('error', reject),
    ),
};

createServer(async (request, response) => {
  if (request.method !== 'POST') return response.end();
  try {
    await db.query('insert into orders default values');
    await ways[WAY]();
    response.writeHead(201).end();
  } catch {
    response.writeHead(424).end();
  }
}).listen(Number(PORT), '127.0.0.1');
