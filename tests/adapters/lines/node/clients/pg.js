const table = require('./table.js');

async function add(id) {
  const client = await table.pool.connect();
  try {
    await client.query('insert into counters values ($1, 0)', [id]).catch(() => undefined);
    const total = await table.read(id);
    await Promise.all([
      client.query('select now()'),
      client.query('update counters set total = $2 where id = $1', [id, total + 1]), // the line
    ]);
  } finally {
    client.release();
  }
}

module.exports = { ...table, add };
