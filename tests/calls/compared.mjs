// Writes that are easy to miss in a comparison. BUG=1 leaves the lock out, so a race doubles them.
import { createServer } from 'node:http';
import mysql from 'mysql2/promise';
import pg from 'pg';

const { PORT, DB, BUG, PAYMENTS_PORT } = process.env;
const isMysql = DB.startsWith('mysql:');
const pool = isMysql ? mysql.createPool(DB) : new pg.Pool({ connectionString: DB });
await pool.query('create table orders (id int primary key, paid int)');
await pool.query('insert into orders values (1, 0)');
if (isMysql) await pool.query('create table receipts (n int) engine = MyISAM');

async function payOnce(effect) {
  const db = await (isMysql ? pool.getConnection() : pool.connect());
  await db.query('begin');
  const found = await db.query(`select paid from orders where id = 1 ${BUG === '1' ? '' : 'for update'}`);
  if ((found.rows ?? found[0])[0].paid === 0) await effect(db);
  await db.query('update orders set paid = 1 where id = 1');
  await db.query('commit');
  db.release();
}

const routes = {
  '/charge': () => payOnce(() => fetch(`http://127.0.0.1:${PAYMENTS_PORT}/charges`, { method: 'POST', body: '{}' })),
  '/receipt': () => payOnce((db) => db.query('insert into receipts values (1)')),
  '/scan': () => payOnce((db) => db.query(`select lo_from_bytea(0, 'scan')`)),
  '/count': () => pool.query('update orders set paid = paid + 1'),
};

createServer(async ({ url }, response) => {
  await routes[url]?.();
  response.end('{}');
}).listen(PORT, '127.0.0.1');
