const { Pool } = require('pg');

// Each store has a login of the project's own, and an address that is not the run's.
const pool = new Pool({
  host: '127.0.0.1',
  port: process.env.OUTSIDE_PORT,
  user: 'shop',
  password: 'secret',
  database: 'shop_test',
});
pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}));

module.exports = {
  pool,
  open: () => pool.query('create table if not exists cards (id serial primary key, balance int)'),
  close: () => pool.end(),
  create: async () => (await pool.query('insert into cards (balance) values (10) returning id')).rows[0].id,
  balance: async (id) => (await pool.query('select balance from cards where id = $1', [id])).rows[0].balance,
  async set(id, balance) {
    await pool.query('update cards set balance = $2 where id = $1', [id, balance]); // the unguarded write
  },
  async take(id, price) {
    const sql = 'update cards set balance = balance - $2 where id = $1 and balance >= $2';
    return (await pool.query(sql, [id, price])).rowCount === 1;
  },
};
