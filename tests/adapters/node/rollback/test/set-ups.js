// Each set-up resolves with `close`, and with `around`, which runs a test in a transaction and rolls that back.
const pg = require('pg');
const { ofPg, ofPool, ofKnex, ofSequelize, ofTypeorm, ofSlonik, joining } = require('../clients.js');

const url = process.env.DATABASE_URL;
const newPool = (max) => new pg.Pool({ connectionString: url, max }).on('error', () => {});

/** For a test that works on `db`, between two plain statements. */
const between = (db, begin, rollback) => async (test) => {
  await db.query(begin);
  await test(db).finally(() => db.query(rollback));
};

/** For a library that rolls back where the work throws. */
const throwing = (db) => (test) => {
  const done = new Error('the test has passed');
  return db
    .transaction((own) => test(own).then(() => Promise.reject(done)))
    .catch((error) => (error === done ? undefined : Promise.reject(error)));
};

async function onClient(begin, rollback, { first, dbOf = ofPg } = {}) {
  const client = new pg.Client(url);
  await client.connect();
  if (first) await client.query(first);
  return { around: between(dbOf(client), begin, rollback), close: () => client.end() };
}

async function slonik(dbOf) {
  const { createPool, sql } = require('slonik');
  const pool = await createPool(url, { captureStackTrace: false });
  return { around: throwing(dbOf(ofSlonik(pool, sql.unsafe ?? sql))), close: () => pool.end() };
}

const newKnex = (max) => require('knex')({ client: 'pg', connection: url, pool: { min: 1, max } });
const newSequelize = () => new (require('sequelize').Sequelize)(url, { logging: false, pool: { max: 1 } });

module.exports = {
  pg: () => onClient('begin', 'rollback'),
  // A request would fail without the row from before its savepoint, or without the setting.
  savepoints: () =>
    onClient('savepoint test', 'rollback to savepoint test', {
      first: `begin; set local shop.open = 'yes'; insert into shops values (1)`,
      dbOf: (client) => ({ ...ofPg(client), transaction: requiringShop(ofPg(client)) }),
    }),
  truncate: () => onClient('begin; truncate cards', 'rollback'),
  hidden: () =>
    onClient('begin', 'rollback', {
      dbOf(client) {
        const db = { query: (...args) => ofPg(client).query(...args), transaction: (work) => work(db) };
        return db;
      },
    }),

  'pool of one'() {
    const pool = newPool(1);
    return { around: between(ofPg(pool), 'begin', 'rollback'), close: () => pool.end() };
  },
  'pg-transactional-tests'() {
    const { testTransaction } = require('pg-transactional-tests');
    const db = ofPool(newPool(10));
    testTransaction.start();
    async function around(test) {
      await testTransaction.start();
      await test(db).finally(testTransaction.rollback);
    }
    return { around, close: testTransaction.close };
  },
  knex() {
    const knex = newKnex(1);
    return { around: throwing(ofKnex(knex)), close: () => knex.destroy() };
  },
  sequelize() {
    const sequelize = newSequelize();
    return { around: throwing(ofSequelize(sequelize)), close: () => sequelize.close() };
  },
  async typeorm() {
    const source = await new (require('typeorm').DataSource)({ type: 'postgres', url }).initialize();
    async function around(test) {
      const runner = source.createQueryRunner();
      await runner.startTransaction();
      await test(ofTypeorm(runner.manager)).finally(() => runner.rollbackTransaction().then(() => runner.release()));
    }
    return { around, close: () => source.destroy() };
  },
  slonik: () => slonik((db) => db),
  joining: () => slonik(joining),

  kysely() {
    const { CompiledQuery, Kysely, PostgresDialect } = require('kysely');
    const kysely = new Kysely({ dialect: new PostgresDialect({ pool: newPool(10) }) });
    const dbOf = (own) => ofPg({ query: (text, values) => own.executeQuery(CompiledQuery.raw(text, values)) });
    const transaction = (work) => kysely.transaction().execute((own) => work(dbOf(own)));
    return { around: throwing({ transaction }), close: () => kysely.destroy() };
  },
  async 'postgres.js'() {
    const sql = require('postgres')(url, { max: 1 });
    const client = { query: async (text, values) => ({ rows: await sql.unsafe(text, values) }) };
    return { around: between(ofPg(client), 'begin', 'rollback'), close: () => sql.end() };
  },
};

const requiringShop = (db) => (work) =>
  db.transaction(async (own) => {
    const [{ id }] = await own.query(`select id from shops where current_setting('shop.open') = 'yes'`);
    return id && work(own);
  });
