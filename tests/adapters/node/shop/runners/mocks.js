// biome-ignore lint/style/useNodejsImportProtocol: Jest 26 does not know the prefix
const assert = require('assert');
const { store, actions } = require('../cards.js');
const { supertest } = require('../clients.js');
const { describe, it, before, after } = require('../runner.js');

const { setTimeout } = globalThis;
const TIMEOUT_MS = 2000;

/** Tests whose pauses outlast their timeout. `mockOnce` returns a function that counts the calls of its mock. */
module.exports = (mockOnce, withTimeout = (name, body, ms) => it(name, body, ms)) => {
  const prices = { quote: () => 1000 };
  let requests = 0;
  const post = supertest({
    spend: (id) => actions.spend(id, prices.quote()),
    async redeem(id) {
      if (++requests <= 3) await new Promise((resolve) => setTimeout(resolve, TIMEOUT_MS / 3));
      return actions.redeem(id, prices.quote());
    },
  });

  describe('mocks', () => {
    before(() => store.open());
    after(() => store.close());

    for (const name of ['spend', 'redeem']) {
      async function body() {
        prices.quote = () => 1000;
        const calls = mockOnce(prices, 'quote', 10);
        assert.equal(await post(`/cards/${await store.create()}/${name}`), 200);
        assert.equal(calls(), 1);
      }
      withTimeout(name, body, TIMEOUT_MS);
    }
  });
};
