const assert = require('node:assert');
const { execFileSync } = require('node:child_process');
const { setImmediate } = require('node:timers/promises');
const { store, actions } = require('../cards.js');
const { supertest } = require('../clients.js');
const { describe, it, before, after } = require('../runner.js');
const receipts = require('./receipts.js');

const { WAY } = process.env;

const post = supertest({
  async order(id) {
    const status = await actions.redeem(id);
    receipts.add();
    return status;
  },
  redeem: actions.redeem,
  flush: () => receipts.flush().then(() => 200),
});

async function setUp() {
  if (WAY !== 'set-up') return;
  execFileSync('sh', ['-c', 'echo set-up >> old.txt']);
}

describe('orders', () => {
  before(() => store.open());
  after(async () => {
    await store.close();
    receipts.close();
    if (WAY === 'thread') await receipts.sendInThread();
    if (WAY === 'hook') await receipts.flush();
    while (WAY === 'timer' && !receipts.isEmpty()) await setImmediate();
  });

  it('an order is taken', async () => {
    await setUp();
    assert.equal(await post(`/cards/${await store.create()}/order`), 200);
  });

  it('a later test works', async () => {
    await setUp();
    if (WAY === 'set-up') assert.equal(await post(`/cards/${await store.create()}/redeem`), 200);
    if (WAY === 'request') assert.equal(await post('/cards/1/flush'), 200);
  });
});
