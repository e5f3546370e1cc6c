const { createClient } = require('redis');

const redis = createClient({ url: process.env.STORE_URL }).on('error', () => undefined);

exports.ready = redis.connect();
exports.create = (id) => redis.set(`counter:${id}`, '0');
exports.read = (id) => redis.get(`counter:${id}`);
exports.add = async (id) => {
  const total = Number(await exports.read(id));
  await Promise.all([
    redis.ping(),
    redis.set(`counter:${id}`, String(total + 1)), // the line
    redis.ping(),
  ]);
};
