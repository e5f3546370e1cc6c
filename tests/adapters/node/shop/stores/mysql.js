const { promisify } = require('node:util');

const pool = require(process.env.DRIVER).createPool({
  socketPath: 'none',
  user: 'shop',
  password: 'secret',
  database: 'shop_test',
});
const query = promisify(pool.query).bind(pool);

module.exports = {
  open: () => query('create table if not exists cards (id int auto_increment primary key, balance int)'),
  close: () => promisify(pool.end).call(pool),
  create: async () => (await query('insert into cards (balance) values (10)')).insertId,
  balance: async (id) => (await query('select balance from cards where id = ?', [id]))[0].balance,
  async set(id, balance) {
    await query('update cards set balance = ? where id = ?', [balance, id]); // the unguarded write
  },
  async take(id, price) {
    const sql = 'update cards set balance = balance - ? where id = ? and balance >= ?';
    return (await query(sql, [price, id, price])).affectedRows === 1;
  },
};
