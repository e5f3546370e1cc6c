const { store } = require('../cards.js');
const endpoint = require('./endpoint.js');

/** The promise of `finally` rejects without a handler. */
const careless = (id) => new Promise((resolve) => store.balance(id).finally(resolve));

endpoint('uncaught', careless);
endpoint('leak', async () => {
  const client = await store.pool.connect();
  await client.query('select count(*) from cards');
  client.release();
});
endpoint('handled', careless, {
  around(send) {
    process.on('unhandledRejection', () => {});
    return send();
  },
});
