const Redis = require('ioredis');

const redis = new Redis(process.env.STORE_URL).on('error', () => undefined);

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
