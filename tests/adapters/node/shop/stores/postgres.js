const sql = require('postgres')(`postgres://shop:secret@127.0.0.1:${process.env.OUTSIDE_PORT}/shop_test`, {
  ssl: 'prefer',
  backoff: () => 0,
});

module.exports = {
  open: async () => await sql`create table if not exists cards (id serial primary key, balance int)`,
  close: () => sql.end(),
  create: async () => (await sql`insert into cards (balance) values (10) returning id`)[0].id,
  balance: async (id) => (await sql`select balance from cards where id = ${id}`)[0].balance,
  async set(id, balance) {
    await sql`update cards set balance = ${balance} where id = ${id}`; // the unguarded write
  },
  take: async (id, price) =>
    (await sql`update cards set balance = balance - ${price} where id = ${id} and balance >= ${price}`).count === 1,
};
