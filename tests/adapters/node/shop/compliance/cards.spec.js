// biome-ignore lint/style/useNodejsImportProtocol: Jest 26 does not know the prefix
const assert = require('assert');
const { store, actions } = require('../cards.js');
const clients = require('../clients.js');
const { describe, it, before, after } = require('../runner.js');

describe('cards', () => {
  let post;
  const starting = clients[process.env.CLIENT ?? 'supertest'](actions);
  before(async () => {
    post = await starting;
    await store.open();
  });
  after(() => Promise.all([clients.close(), store.close()]));

  for (const name of ['spend', 'redeem']) {
    it(`${name} empties a card`, async () => {
      const id = await store.create();
      assert.equal(await post(`/cards/${id}/${name}`), 200);
      assert.equal(await store.balance(id), 0);
    });
  }
});
