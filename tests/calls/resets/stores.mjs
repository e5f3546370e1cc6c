// The users of one application in each store. BUG=1 leaves out their unique index.
const { DB, STORE } = process.env;
const isSound = process.env.BUG !== '1';
const table = `create table users (id serial primary key, name varchar(9) ${isSound ? 'unique' : ''})`;

const stores = {
  async postgres() {
    const { default: pg } = await import('pg');
    /** The users have a database of their own, in which no connection stays. */
    async function query(text, values, database = 'tenant') {
      const db = new pg.Client(new URL(database, DB).href).on('error', console.error);
      await db.connect();
      return db.query(text, values).finally(() => db.end());
    }
    const administer = (text) => query(text, [], 'postgres');
    return {
      async create() {
        await administer(table.replace('table', 'table if not exists'));
        return query('create database tenant template postgres', [], 'template1');
      },
      drop: () => administer('drop database if exists tenant'),
      has: async (name) => (await query('select from users where name = $1', [name])).rowCount > 0,
      add: (name) => query('insert into users (name) values ($1)', [name]),
    };
  },
  async mysql() {
    const db = (await import('mysql2/promise')).createPool({ uri: DB, multipleStatements: true });
    return {
      create: () => db.query(`create database app; use app; ${table}`),
      drop: () => db.query('drop database app'),
      has: async (name) => (await db.execute('select id from users where name = ?', [name]))[0].length > 0,
      add: (name) => db.execute('insert into users (name) values (?)', [name]),
    };
  },
  async mongodb() {
    const db = new (await import('mongodb')).MongoClient(DB).db();
    const users = db.collection('users');
    return {
      start: () => users.createIndex({ name: 1 }, { unique: isSound }),
      drop: () => db.dropDatabase(),
      has: (name) => users.findOne({ name }),
      add: (name) => users.insertOne({ name }),
    };
  },
};

export const store = await stores[STORE]();
export const isDuplicate = ({ code }) => ['23505', 'ER_DUP_ENTRY', 11_000].includes(code);
