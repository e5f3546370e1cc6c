// With SERVER_URL these tests are traffic, and otherwise they run the application in their process.
import assert from 'node:assert';
import { after, test } from 'node:test';

async function start() {
  const [{ server }, { db }] = [await import('./app.mjs'), await import('./db.mjs')];
  after(() => Promise.all([server.close(), db.end()]));
  return `http://127.0.0.1:${server.address().port}`;
}
const url = process.env.SERVER_URL ?? (await start());

async function post(path, body = {}, status = 200) {
  const response = await fetch(`${url}/orders${path}`, { method: 'POST', body: JSON.stringify(body) });
  assert.equal(response.status, status);
  return response.json();
}
const order = async () => (await post('')).id;

test('tip', async () => post(`/${await order()}/tip`, { cents: 5 }));
test('cancel', async () => post(`/${await order()}/cancel`));
test('late', async () => {
  const id = await order();
  await post(`/${id}/ship`);
  await post(`/${id}/cancel`, {}, 409);
});
test('negative', async () => post(`/${await order()}/tip`, { cents: -5 }, 400));
