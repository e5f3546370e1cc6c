// Sells the last ticket twice with BUG=1. With an argument, it runs that statement instead.
import { readFileSync } from 'node:fs';
import * as http from 'node:http';
import * as https from 'node:https';
import pg from 'pg';

const { BUG, DB_PORT, ORIGIN, PEM, PORT } = process.env;
const db = new pg.Pool({ host: 'localhost', port: Number(DB_PORT), user: 'postgres', allowExitOnIdle: true });
db.on('error', console.error);

async function sell() {
  const { rows } = await db.query('select tickets from stock');
  if (rows[0].tickets < 1) return 409;
  const { rowCount } = await db.query(`update stock set tickets = tickets - 1 where tickets > 0 or ${BUG === '1'}`);
  return rowCount === 1 ? 201 : 409;
}

async function respond({ url, headers }, response) {
  if (url === '/feed') return response.writeHead(200, { 'content-type': 'application/x-ndjson' }).write('{}\n');
  if (url !== '/sales') return response.setHeader('set-cookie', '__Host-user=ada; Secure; Path=/').end();
  const isForged =
    PEM && (headers.cookie !== '__Host-user=ada' || headers.origin !== (ORIGIN ?? `https://${headers.host}`));
  return response.writeHead(isForged ? 403 : await sell().catch(() => 503)).end();
}

const [statement] = process.argv.slice(2);
const pem = PEM && readFileSync(PEM);
if (statement) await db.query(statement);
else (pem ? https : http).createServer({ key: pem, cert: pem }, respond).listen(Number(PORT), '127.0.0.1');
