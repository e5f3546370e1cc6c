const assert = require('node:assert');
const { store, actions } = require('../cards.js');
const post = require('../clients.js').supertest(actions);

beforeAll(() => store.open());
afterAll(() => store.close());

module.exports = async (action) => {
  assert(globalThis.isSetUp);
  assert.equal(await post(`/cards/${await store.create()}/${action}`), 200);
};
