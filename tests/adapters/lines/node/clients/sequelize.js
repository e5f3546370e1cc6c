const { INTEGER, Sequelize } = require('sequelize');
const table = require('./table.js');

const sequelize = new Sequelize(process.env.STORE_URL, { logging: false });
const Counter = sequelize.define('counter', { total: INTEGER }, { timestamps: false });

async function add(id) {
  const counter = await Counter.findByPk(id);
  await counter.update({ total: counter.total + 1 }); // the line
}

module.exports = { ...table, add };
