// Without BASE_URL the shop runs in this process.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';

async function start(context) {
  const { server, pool } = await import('./shop.mjs');
  context.after(() => Promise.all([pool.end(), server.close()]));
  if (!server.listening) await once(server, 'listening');
  return `http://127.0.0.1:${server.address().port}`;
}

test('an order is paid', async (context) => {
  const base = process.env.BASE_URL ?? (await start(context));
  const send = (method, path) => fetch(base + path, { method }).then((response) => response.json());
  const { id } = await send('POST', '/orders');
  await send('POST', `/orders/${id}/pay`);
  assert.deepEqual(await send('GET', `/orders/${id}`), { paid: true });
});
