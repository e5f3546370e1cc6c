// Each serves the actions, and returns a function that posts to a path and resolves with the status.
const closers = [];

exports.close = () => Promise.all(closers.map((close) => close()));

exports.supertest = (actions) => {
  const [app, request] = [require('./app.js')(actions), require('supertest')];
  return async (path) => (await request(app).post(path).send({ note: 'gift' })).status;
};

exports.fastify = (actions) => {
  const app = require('fastify')();
  const routes = async (cards) => {
    for (const [name, act] of Object.entries(actions)) {
      cards.post(`/:id/${name}`, async ({ params }, reply) => reply.code(await act(params.id)).send());
    }
  };
  app.register(routes, { prefix: '/cards' });
  return async (url) => (await app.inject({ method: 'POST', url, payload: { note: 'gift' } })).statusCode;
};

exports.hapi = (actions) => {
  const server = require('@hapi/hapi').server();
  for (const [name, act] of Object.entries(actions)) {
    const handler = async ({ params }, toolkit) => toolkit.response({}).code(await act(params.id));
    server.route({ method: 'POST', path: `/cards/{id}/${name}`, handler });
  }
  return async (url) => (await server.inject({ method: 'POST', url, payload: { note: 'gift' } })).statusCode;
};

exports.koa = async (actions) => {
  const [Koa, Router, axios] = [require('koa'), require('@koa/router'), require('axios')];
  const router = new Router({ prefix: '/cards' });
  for (const [name, act] of Object.entries(actions)) {
    router.post(`/:id/${name}`, async (context) => {
      context.status = await act(context.params.id);
    });
  }
  const server = new Koa().use(router.routes()).listen(0, '127.0.0.1');
  closers.push(() => server.close());
  await new Promise((resolve) => server.on('listening', resolve));
  const options = { baseURL: `http://127.0.0.1:${server.address().port}`, proxy: false, timeout: 2000 };
  return async (path) => (await axios.post(path, { note: 'gift' }, options)).status;
};

exports.child = async () => {
  const { STORE, DRIVER, OUTSIDE_PORT } = process.env;
  const child = require('node:child_process').fork('server.js', { env: { STORE, DRIVER, OUTSIDE_PORT }, execArgv: [] });
  closers.push(() => child.kill());
  const port = await new Promise((resolve) => child.on('message', resolve));
  return async (path) => (await fetch(`http://127.0.0.1:${port}${path}`, { method: 'POST' })).status;
};
