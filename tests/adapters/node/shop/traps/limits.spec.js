// Each server allows one request a minute.
const assert = require('node:assert');
const { after, before, test } = require('node:test');
const request = require('supertest');
const { store, actions } = require('../cards.js');

const MINUTE = 60_000;

const onExpress = ({ rateLimit }, route) =>
  require('express')()
    .use(rateLimit({ limit: 1, windowMs: MINUTE }))
    .post(route, async ({ params }, response) => response.sendStatus(await actions.redeem(params.id)));

const servers = {
  required: (route) => onExpress(require('express-rate-limit'), route),
  imported: async (route) => onExpress(await import('express-rate-limit'), route),
  async fastify(route) {
    const app = require('fastify')();
    await app.register(require('@fastify/rate-limit'), { max: 1, timeWindow: MINUTE });
    await app.post(route, async ({ params }, reply) => reply.code(await actions.redeem(params.id)).send()).ready();
    return app.server;
  },
  async nest(route, context) {
    const { Controller, Param, Post, Res, UseGuards } = require('@nestjs/common');
    const { ThrottlerGuard, ThrottlerModule } = require('@nestjs/throttler');
    class Cards {
      async redeem(id, response) {
        response.sendStatus(await actions.redeem(id));
      }
    }
    Param('id')(Cards.prototype, 'redeem', 0);
    Res()(Cards.prototype, 'redeem', 1);
    Post(route)(Cards.prototype, 'redeem', { value: Cards.prototype.redeem });
    for (const decorate of [Controller(), UseGuards(ThrottlerGuard)]) decorate(Cards);
    const imports = [ThrottlerModule.forRoot([{ limit: 1, ttl: MINUTE }])];
    const app = await require('@nestjs/core').NestFactory.create({
      module: class Shop {},
      imports,
      controllers: [Cards],
    });
    context.after(() => app.close());
    return (await app.init()).getHttpServer();
  },
};

before(() => store.open());
after(() => store.close());

const name = process.env.LIMIT;

test(name, async (context) => {
  const server = await servers[name]('/cards/:id/redeem', context);
  const send = async () => (await request(server).post(`/cards/${await store.create()}/redeem`)).status;

  assert.deepEqual([await send(), await send()], [200, 429]);
});
