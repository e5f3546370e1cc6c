const express = require('express');
const { Pool } = require('pg');

const pool = new Pool({ connectionString: process.env.DATABASE_URL, max: 4 });
pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}));

const app = express();

// With BUG=1 the count goes through the pool, while the transaction holds one of its connections.
app.post('/visits', async (_, response) => {
  const client = await pool.connect();
  try {
    await client.query('begin');
    const reader = process.env.BUG === '1' ? pool : client;
    await reader.query('select count(*) from plants'); // the second connection
    await client.query('insert into visits default values');
    await client.query('commit');
    client.release();
  } catch (error) {
    client.release(true);
    throw error;
  }
  response.sendStatus(201);
});

app.post('/plants', async (_, response) => {
  await pool.query('insert into plants default values');
  response.sendStatus(201);
});

module.exports = { app, pool };
