const table = require('./table.js');

interface Counter {
  readonly id: number;
  readonly total: number;
}

async function add(id: number): Promise<void> {
  const { total }: Counter = { id, total: await table.read(id) };
  await table.pool.query('update counters set total = $2 where id = $1', [id, total + 1]); // the line
}

module.exports = { ...table, add };
