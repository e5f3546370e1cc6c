import Router from '@koa/router';
import { initTRPC, TRPCError } from '@trpc/server';
import { buildSchema } from 'graphql';
import { Hono } from 'hono';
import Koa from 'koa';
import mount from 'koa-mount';
import { order } from './shop.js';

const items = new Hono().on(['POST', 'PUT'], '/:id{[0-9]+}/order', async (c) => {
  const { count } = await c.req.json();
  return c.json({}, (await order(c.req.param('id'), count)) ? 200 : 409);
});
export const hono = new Hono()
  .basePath('/hono')
  .use((_, next) => next())
  .route('/items', items);

const routes = new Router().post('/items/:id/order', async (context) => {
  context.status = (await order(context.params.id, 2)) ? 200 : 409;
});
export const koa = new Koa().use(mount('/koa', new Koa().use(routes.routes())));

const t = initTRPC.create();
const ordering = t.procedure
  .input((input) => input)
  .mutation(async ({ input }) => {
    if (!(await order(input.id, input.count))) throw new TRPCError({ code: 'CONFLICT' });
    return { ordered: input.count };
  });
export const trpc = t.router({ items: t.router({ order: ordering }) });

export const schema = buildSchema('type Query { zero: Int } type Mutation { order(id: Int!, count: Int!): Int }');
export const rootValue = {
  order: async ({ id, count }) => ((await order(id, count)) ? count : Promise.reject(new Error('sold out'))),
};
