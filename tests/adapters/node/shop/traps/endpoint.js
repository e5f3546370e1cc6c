const assert = require('node:assert');
const { after, before, test } = require('node:test');
const { store, actions } = require('../cards.js');
const { supertest } = require('../clients.js');

before(() => store.open());
after(() => store.close());

/** Tests an endpoint that has an effect before its action. `around` gets the function that sends the request. */
module.exports = (name, effect, { action = 'redeem', around = (send) => send() } = {}) => {
  const post = supertest({
    async [name](id) {
      await effect(id);
      return actions[action](id);
    },
  });
  test(name, () => around(async () => assert.equal(await post(`/cards/${await store.create()}/${name}`), 200)));
};
