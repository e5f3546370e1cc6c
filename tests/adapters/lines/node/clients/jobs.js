const table = require('./table.js');

const { pool } = table;

async function work() {
  const { rows } = await pool.query('delete from jobs returning counter');
  for (const { counter } of rows) {
    await pool.query('update counters set total = total + 1 where id = $1', [counter]); // the line
  }
}

if (require.main === module) setInterval(() => work().catch(() => undefined), 100);

module.exports = {
  ...table,
  ready: table.ready.then(() => pool.query('create table if not exists jobs (id serial primary key, counter int)')),
  add: (id) => pool.query('insert into jobs (counter) values ($1)', [id]),
};
