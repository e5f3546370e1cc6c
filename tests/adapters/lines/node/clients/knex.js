const knex = require('knex')({ client: 'pg', connection: process.env.STORE_URL });
const table = require('./table.js');

async function add(id) {
  await knex.transaction(async (transaction) => {
    const row = await transaction('counters').where({ id }).first();
    const total = row.total + 1;
    await transaction('counters').where({ id }).update({ total }); // the line
  });
}

module.exports = { ...table, add };
