import assert from 'node:assert/strict';
import { createAdaptorServer } from '@hono/node-server';
import { graphql } from 'graphql';
import request from 'supertest';
import { hono, koa, rootValue, schema, trpc } from '../apis.js';
import { POST } from '../app/items/[id]/order/route.js';
import { addItem } from '../shop.js';
import { it, withStore } from './runner.js';

const TWO = { method: 'POST', body: '{"count":2}' };

withStore();

it('hono', async () => {
  assert.equal((await hono.request(`/hono/items/${await addItem(3)}/order`, TWO)).status, 200);
});

it('hono in a server', async () => {
  const id = await addItem(3);
  await request(createAdaptorServer(hono)).put(`/hono/items/${id}/order`).send({ count: 2 }).expect(200);
});

it('koa', async () => {
  const id = await addItem(3);
  await request(koa.callback()).post(`/koa/items/${id}/order`).expect(200);
});

const callRoute = (handler, id) => handler(new Request('http://localhost', TWO), { params: Promise.resolve({ id }) });

it('route handler', async () => {
  assert.equal((await callRoute(POST, await addItem(3))).status, 204);
});

it('trpc', async () => {
  const { ordered } = await trpc.createCaller({}).items.order({ id: await addItem(3), count: 2 });
  assert.equal(ordered, 2);
});

it('graphql', async () => {
  const source = 'mutation ($id: Int!) { order(id: $id, count: 2) }';
  const { data } = await graphql({ schema, rootValue, source, variableValues: { id: await addItem(3) } });
  assert.equal(data.order, 2);
});
