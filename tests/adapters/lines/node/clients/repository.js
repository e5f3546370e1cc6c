const knex = require('knex')({ client: 'pg', connection: process.env.STORE_URL });
const table = require('./table.js');

async function update(name, id, values) {
  await knex(name).where({ id }).update(values); // the line
}

async function add(id) {
  await update('counters', id, { total: (await table.read(id)) + 1 });
}

module.exports = { ...table, add };
