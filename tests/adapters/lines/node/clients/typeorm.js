const { DataSource, EntitySchema, UpdateQueryBuilder } = require('typeorm');
const table = require('./table.js');

const columns = { id: { type: 'int', primary: true }, total: { type: 'int' } };
const Counter = new EntitySchema({ name: 'counters', columns });
const source = new DataSource({ type: 'postgres', url: process.env.STORE_URL, entities: [Counter] });

const { execute } = UpdateQueryBuilder.prototype;
UpdateQueryBuilder.prototype.execute = function (...given) {
  return execute.apply(this, given);
};

async function add(id) {
  const { total } = await source.manager.findOneBy(Counter, { id });
  await source.manager.save(Counter, { id, total: total + 1 }); // the line
}

module.exports = { ...table, ready: table.ready.then(() => source.initialize()), add };
