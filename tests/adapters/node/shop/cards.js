const store = require(`./stores/${process.env.STORE ?? 'pg'}.js`);

async function spend(id, price = 10) {
  const balance = await store.balance(id);
  if (balance < price) return 409;
  await store.set(id, balance - price);
  return 200;
}

const redeem = async (id, price = 10) => ((await store.take(id, price)) ? 200 : 409);

module.exports = { store, actions: { spend, redeem } };
