import assert from 'node:assert/strict';
import { hono } from '../apis.js';
import { addItem, Deliveries, order, priceOf } from '../shop.js';
import { it, withStore } from './runner.js';

withStore();

it('a method', async () => {
  const id = await addItem(await priceOf(1));
  assert.equal(await new Deliveries().book(id, 2), true);
});

it('a function that a request runs', async () => {
  assert.equal(await order(await addItem(3), 2), true);
});

it('that request', async () => {
  await hono.request(`/hono/items/${await addItem(3)}/order`, { method: 'POST', body: '{"count":2}' });
});

// Vitest finds the file of this call in its stack.
if (globalThis.vi)
  it('an import', async () => {
    assert.equal((await globalThis.vi.importActual('../shop.js')).priceOf(1), 5);
  });
