import assert from 'node:assert';
import nock from 'nock';
import endpoint from '../traps/endpoint.js';

const BANK = `http://127.0.0.1:${process.env.BANK_PORT}`;

const askPrice = async () => assert.equal(await (await fetch(`${BANK}/price`)).text(), '10');

for (const action of ['spend', 'redeem']) {
  endpoint(action, askPrice, {
    action,
    async around(send) {
      const scope = nock(BANK).get('/price').reply(200, '10');
      await send();
      scope.done();
    },
  });
}
