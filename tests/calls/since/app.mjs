// A sound application. Each test of `--since` edits a copy of it.
import { createServer } from 'node:http';
import { db, statusOf } from './db.mjs';
import { respondToError } from './errors.mjs';

const refusal = () => [400];

async function tip(id, { cents }) {
  if (cents < 0) return refusal();
  await db.query('update orders set tip = tip + $2 where id = $1', [id, cents]);
  return [200];
}

async function ship(id) {
  return [
    statusOf(await db.query('update orders set shipped = true where id = $1 and not shipped and not cancelled', [id])),
  ];
}

async function cancel(id) {
  if ((await orderOf(id)).shipped) return [409];
  return [
    statusOf(
      await db.query('update orders set cancelled = true where id = $1 and not cancelled and not shipped', [id]),
    ),
  ];
}

const orderOf = async (id) => (await db.query('select * from orders where id = $1', [id])).rows[0];
const create = async () => [200, (await db.query('insert into orders default values returning id')).rows[0]];

export const server = createServer(async (request, response) => {
  if (request.method === 'GET') return response.end();
  const [, , id, action = 'create'] = request.url.split('/');
  const given = JSON.parse(Buffer.concat(await request.toArray()));
  const [status, body = {}] = await { create, tip, ship, cancel }[action](id, given).catch(respondToError);
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
});

await db.query(`create table if not exists orders
  (id serial primary key, tip int default 0, shipped bool default false, cancelled bool default false)`);
await new Promise((resolve) => server.listen(process.env.PORT ?? 0, '127.0.0.1', resolve));
