const pool = require('mysql2/promise').createPool(process.env.STORE_URL);

exports.ready = pool.query('create table if not exists counters (id int primary key, total int)');
exports.create = (id) => pool.query('insert into counters values (?, 0)', [id]);
exports.read = async (id) => (await pool.query('select total from counters where id = ?', [id]))[0][0].total;
exports.add = async (id) => {
  const total = await exports.read(id);
  await pool.execute('update counters set total = ? where id = ?', [total + 1, id]); // the line
};
