// A lost update on the store that STORE names. With EXTENSION, PostgreSQL needs that extension.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';

const { STORE, EXTENSION, FIXED, DATABASE_URL, REDIS_URL, MONGODB_URL } = process.env;

async function inSql(pool, rowsOf) {
  await pool.query('create table cards (id int primary key, cents int not null)');
  await pool.query('insert into cards values (1, 100)');
  return {
    read: async () => rowsOf(await pool.query('select cents from cards where id = 1'))[0].cents,
    write: (cents) => pool.query(`update cards set cents = ${FIXED ? 'cents - 10' : cents} where id = 1`),
    close: () => pool.end(),
  };
}

const stores = {
  async postgres() {
    const { default: pg } = await import('pg');
    const pool = new pg.Pool({ connectionString: DATABASE_URL }).on('error', console.error);
    if (EXTENSION) await pool.query(`create extension ${EXTENSION}`);
    return inSql(pool, ({ rows }) => rows);
  },
  async mysql() {
    const { createPool } = await import('mysql2/promise');
    return inSql(createPool(DATABASE_URL), ([rows]) => rows);
  },
  async redis() {
    const { Redis } = await import('ioredis');
    const client = new Redis(REDIS_URL).on('error', console.error);
    await client.set('card', 100);
    return { read: () => client.get('card'), write: (cents) => client.set('card', cents), close: () => client.quit() };
  },
  async mongodb() {
    const { MongoClient } = await import('mongodb');
    const client = new MongoClient(MONGODB_URL);
    const cards = client.db().collection('cards');
    await cards.insertOne({ _id: 1, cents: 100 });
    return {
      read: async () => (await cards.findOne({ _id: 1 })).cents,
      write: (cents) => cards.updateOne({ _id: 1 }, { $set: { cents } }),
      close: () => client.close(),
    };
  },
};

test('a card pays', async (context) => {
  const card = await stores[STORE]();
  const server = createServer(async (_, response) => {
    try {
      await card.write((await card.read()) - 10);
      response.end();
    } catch {
      response.writeHead(500).end();
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  context.after(() => Promise.all([server.close().closeAllConnections(), card.close()]));

  const { status } = await fetch(`http://127.0.0.1:${server.address().port}/spend`, { method: 'POST' });

  assert.deepEqual([status, Number(await card.read())], [200, 90]);
});
