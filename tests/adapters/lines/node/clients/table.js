const { Pool } = require('pg');

const pool = new Pool({ connectionString: process.env.STORE_URL });
pool.on('error', () => undefined);

module.exports = {
  pool,
  ready: pool.query('create table if not exists counters (id int primary key, total int)'),
  create: (id) => pool.query('insert into counters values ($1, 0)', [id]),
  read: async (id) => (await pool.query('select total from counters where id = $1', [id])).rows[0].total,
};
