const table = require('./table.js');

async function add(id) {
  const client = await table.pool.connect();
  client.on('error', () => undefined);
  try {
    await client.query('begin');
    await client.query('update counters set total = total + 1 where id = $1', [id]);
    await client.query('commit').catch(() => undefined); // the line
  } finally {
    client.release(true);
  }
}

module.exports = { ...table, add };
