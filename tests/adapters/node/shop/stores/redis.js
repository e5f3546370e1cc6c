const driver = require(process.env.DRIVER);

const client =
  process.env.DRIVER === 'ioredis'
    ? new driver(`redis://shop:secret@127.0.0.1:${process.env.OUTSIDE_PORT}`, {
        lazyConnect: true,
        autoResendUnfulfilledCommands: false,
        maxRetriesPerRequest: 0,
      })
    : driver.createClient({ url: `redis://:secret@127.0.0.1:${process.env.OUTSIDE_PORT}` });
client.on('error', () => {});

module.exports = {
  open: () => client.connect(),
  close: () => client.quit(),
  async create() {
    const id = await client.incr('cards');
    await client.set(`card:${id}`, '10');
    return id;
  },
  balance: async (id) => Number(await client.get(`card:${id}`)),
  async set(id, balance) {
    await client.set(`card:${id}`, String(balance)); // the unguarded write
  },
  take: async (id) => (await client.del(`card:${id}`)) === 1,
};
