const drivers = {
  async 'postgresql:'(connectionString) {
    const { default: pg } = await import('pg');
    const pool = new pg.Pool({ connectionString }).on('error', () => undefined);
    return overSql(pool, async (text) => (await pool.query(text)).rows);
  },
  async 'mysql:'(url) {
    const pool = (await import('mysql2/promise')).createPool(url);
    return overSql(pool, async (text) => (await pool.query(text))[0]);
  },
  async 'mongodb:'(url) {
    const client = await new (await import('mongodb')).MongoClient(url).connect();
    const notes = client.db().collection('notes');
    return { add: (n) => notes.insertOne({ n }), count: () => notes.countDocuments(), close: () => client.close() };
  },
  async 'redis:'(url) {
    const redis = new (await import('ioredis')).Redis(url, { lazyConnect: true }).on('error', () => undefined);
    return { add: (n) => redis.rpush('notes', n), count: () => redis.llen('notes'), close: () => redis.disconnect() };
  },
};

async function overSql(pool, query) {
  await query('create table if not exists notes (id serial primary key, n int)');
  return {
    add: (n) => query(`insert into notes (n) values (${n})`),
    count: async () => (await query('select n from notes')).length,
    close: () => pool.end(),
  };
}

/** A list of numbers in the store of this URL. */
export const notesAt = (url) => drivers[new URL(url).protocol](url);
