// Each function gives the `db` of app.js for one library.

let savepoints = 0;

/** For a client in a transaction. */
const ofPg = (client) => ({
  query: async (sql, values) => (await client.query(sql, values)).rows,
  async transaction(work) {
    const name = `nested_${++savepoints}`;
    await client.query(`savepoint ${name}`);
    try {
      const result = await work(ofPg(client));
      await client.query(`release ${name}`);
      return result;
    } catch (error) {
      await client.query(`rollback to ${name}`);
      throw error;
    }
  },
});

const ofPool = (pool) => ({
  query: async (sql, values) => (await pool.query(sql, values)).rows,
  async transaction(work) {
    const client = await pool.connect();
    try {
      await client.query('begin');
      const result = await work(ofPg(client));
      await client.query('commit');
      return result;
    } catch (error) {
      await client.query('rollback');
      throw error;
    } finally {
      client.release();
    }
  },
});

const ofKnex = (knex) => ({
  query: async (sql, values = []) => (await knex.raw(sql.replace(/\$\d/g, '?'), values)).rows,
  transaction: (work) => knex.transaction((own) => work(ofKnex(own))),
});

const ofSequelize = (sequelize, transaction) => ({
  query: (sql, bind) => sequelize.query(sql, { bind, transaction, type: 'SELECT' }),
  transaction: (work) => sequelize.transaction({ transaction }, (own) => work(ofSequelize(sequelize, own))),
});

const ofTypeorm = (manager) => ({
  async query(sql, values) {
    const result = await manager.query(sql, values);
    return sql.startsWith('update') ? result[0] : result;
  },
  transaction: (work) => manager.transaction((own) => work(ofTypeorm(own))),
});

const ofSlonik = (connection, tag) => ({
  query(sql, values = []) {
    const parts = sql.split(/\$\d/);
    return connection.any(tag(Object.freeze(Object.assign(parts, { raw: Object.freeze([...parts]) })), ...values));
  },
  transaction: (work) => connection.transaction((own) => work(ofSlonik(own, tag))),
});

/** It begins no transaction inside another. */
function joining(db, isInTransaction = false) {
  return {
    query: db.query,
    transaction(work) {
      if (isInTransaction) return work(this);
      return db.transaction((own) => work(joining(own, true)));
    },
  };
}

module.exports = { ofPg, ofPool, ofKnex, ofSequelize, ofTypeorm, ofSlonik, joining };
