// Each endpoint but "plain" depends on state in the memory of the server, which no rewind reaches.
import express from 'express';
import pg from 'pg';

const db = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on('error', console.error);
await db.query('create table if not exists notes (id serial primary key, kind text, number int)');
await db.query('create table if not exists positions as select 0 as last');
const note = (kind, number = 0) => db.query('insert into notes (kind, number) values ($1, $2)', [kind, number]);
const uses = { once: 0, skipped: 0, numbered: 0, cached: 0, limited: 0 };

const writes = {
  flushed: () => note('flushed').then(() => db.query('update positions set last = $1', [Math.min(uses.once, 1)])),
  plain: () => note('plain'),
  once: () => ++uses.once === 1 && note('once'),
  skipped: () => ++uses.skipped > 1 || note('skipped'),
  numbered: () => note('numbered', 1_000 + ++uses.numbered),
  cached: () => note('cached').then(() => ++uses.cached),
  limited: () => ++uses.limited < 15 && note('limited'),
};

express()
  .post('/:kind', async ({ params }, response) => response.sendStatus((await writes[params.kind]()) ? 200 : 429))
  .get('/cached', (_, response) => response.json({ count: uses.cached }))
  .listen(process.env.PORT, '127.0.0.1');
