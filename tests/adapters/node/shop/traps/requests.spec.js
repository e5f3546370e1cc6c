const assert = require('node:assert');
const { createServer } = require('node:http');
const { test } = require('node:test');
const endpoint = require('./endpoint.js');

const bank = createServer((_, response) => response.end())
  .listen(0, '127.0.0.1')
  .unref();
const urlOf = (path) => `http://127.0.0.1:${bank.address().port}${path}`;

test('keeps the options of the user', () => assert.equal(process.title, 'shop'));

endpoint('bank', () => fetch(urlOf('/rates'), { method: 'POST' }));
endpoint('together', () => {}, { around: (send) => Promise.all([send(), send(), send()]) });

const askPrice = async () => assert.equal(await (await fetch(urlOf('/price'))).text(), '10');

endpoint('msw', askPrice, {
  async around(send) {
    const server = require('msw/node').setupServer(require('msw').http.get(urlOf('/price'), () => new Response('10')));
    server.listen({ onUnhandledRequest: 'bypass' });
    await send().finally(() => server.close());
  },
});

for (const action of ['spend', 'redeem']) {
  endpoint(`nock-${action}`, askPrice, {
    action,
    async around(send) {
      const scope = require('nock')(urlOf('')).get('/price').reply(200, '10');
      await send();
      scope.done();
    },
  });
}
