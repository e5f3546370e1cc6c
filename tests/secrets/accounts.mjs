// Logs each request, and loses an update, so that a finding quotes the request, the response and the row.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import pg from 'pg';

const db = new pg.Pool({ connectionString: process.env.DB }).on('error', console.error);
await db.query(`create table if not exists password_settings (name text primary key, value text);
  insert into password_settings values ('smtp_password', 'madeup') on conflict do nothing`);

createServer(async (request, response) => {
  console.log(request.method, request.url, await text(request));
  if (!request.url.startsWith('/reset-password/')) return response.writeHead(404).end();
  const { rows } = await db.query('select value from password_settings');
  await db.query('update password_settings set value = $1', [`${rows[0].value}x`]);
  response.writeHead(201, { location: '/confirm/madeupZkqPx' }).end();
}).listen(Number(process.env.PORT), '127.0.0.1');
