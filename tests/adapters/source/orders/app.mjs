// BUGS lists the bugs: `path` in the second path of an endpoint, and `pair` between two endpoints that no test sends together.
import express from 'express';
import pg from 'pg';

const has = (bug) => process.env.BUGS?.includes(bug);

export const db = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on('error', () => undefined);
export const app = express().use(express.json());

const orderOf = async (id) => (await db.query('select * from orders where id = $1', [id])).rows[0];
const statusOf = ({ rowCount }) => (rowCount === 1 ? 200 : 409);

app.post('/orders', async (_, response) => {
  response.json((await db.query('insert into orders default values returning id')).rows[0]);
});

app.patch('/orders/:id', async ({ params: { id }, body }, response) => {
  const { tip } = await orderOf(id);
  if (body.note) await db.query('update orders set note = $2 where id = $1', [id, body.note]);
  else if (has('path')) await db.query('update orders set tip = $2 where id = $1', [id, tip + body.tip]);
  else await db.query('update orders set tip = tip + $2 where id = $1', [id, body.tip]);
  response.json({});
});

app.post('/orders/:order/ship', async ({ params }, response) => {
  const sql = 'update orders set shipped = true where id = $1 and not shipped and not cancelled';
  response.sendStatus(statusOf(await db.query(sql, [params.order])));
});

app.post('/orders/:id/cancel', async ({ params: { id } }, response) => {
  if ((await orderOf(id)).shipped) return response.sendStatus(409);
  const sql = `update orders set cancelled = true where id = $1 and not cancelled ${has('pair') ? '' : 'and not shipped'}`;
  response.sendStatus(statusOf(await db.query(sql, [id])));
});
