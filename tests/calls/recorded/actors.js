// Wallets with jobs and timers. KIND chooses one of them, and BUG=1 turns its bug on.
import { setTimeout as sleep } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';
import express from 'express';
import Redis from 'ioredis';
import pg from 'pg';

const { KIND, DATABASE_URL, REDIS_URL, PORT } = process.env;
const BUG = process.env.BUG === '1';
const log = (error) => console.error(error.stack);
const pool = new pg.Pool({ connectionString: DATABASE_URL });
pool.on('error', log).on('connect', (db) => db.on('error', log));
const one = async (text, ...values) => (await pool.query(text, values)).rows[0];
await pool.query(`
  create table if not exists wallets (id serial primary key, cents int default 100, slots jsonb default '[0, 0]');
  create table if not exists gifts (id serial primary key, wallet int, state text default 'open');
  create table if not exists sweeps (id int primary key, busy bool);
  insert into sweeps values (1, false) on conflict (id) do update set busy = false`);

const give = (wallet) => one('insert into gifts (wallet) values ($1) returning id', wallet);

async function pay({ id }, isChecked = !BUG, worksMs = 0) {
  if (!(await one(`select from gifts where id = $1 and state = 'open'`, id))) return;
  await sleep(worksMs);
  await one(
    `with gift as (update gifts set state = 'paid' where id = $1 ${isChecked ? `and state = 'open'` : ''} returning wallet)
     update wallets set cents = cents + 5 from gift where id = wallet`,
    id,
  );
}

async function payAll(isChecked) {
  for (const gift of (await pool.query(`select id from gifts where state = 'open'`)).rows) await pay(gift, isChecked);
}

let current;
let read = (id) => one('select * from wallets where id = $1', id);

/** Each starts its background work, and gives the handler of the write. */
const kinds = {
  ticks() {
    setInterval(() => payAll().catch(log), 200);
    return give;
  },
  flag() {
    async function sweep() {
      if (!(await one(`update sweeps set busy = true ${BUG ? 'where not busy' : ''} returning id`))) return;
      await payAll(true);
      await one('update sweeps set busy = false');
    }
    const next = () => sleep(100).then(sweep).catch(log).then(next);
    next();
    return give;
  },
  deliveries() {
    const connection = new Redis(REDIS_URL, { maxRetriesPerRequest: null, retryStrategy: () => 100 }).on('error', log);
    const queue = new Queue('gifts', { connection }).on('error', log);
    new Worker('gifts', ({ data }) => pay(data), {
      connection,
      concurrency: 4,
      lockDuration: 1_000,
      stalledInterval: 300,
    }).on('error', log);
    return async (wallet) => (await queue.add('gift', await give(wallet), { removeOnComplete: true })).data;
  },
  cancellation: () => async (wallet) => {
    const gift = await give(wallet);
    pay(gift, !BUG, 100).catch(log);
    return gift;
  },
  locks: () => async (from, to) => {
    const db = await pool.connect();
    await db.query('begin');
    try {
      for (const id of BUG ? [from, to] : [from, to].sort())
        await db.query('update wallets set cents = cents + $2 where id = $1', [id, id === from ? -5 : 5]);
    } finally {
      await db.query('commit').finally(() => db.release());
    }
  },
  slots: () => async (wallet, slot) => {
    const seen = JSON.stringify((await read(wallet)).slots);
    await one(
      `update wallets set slots = jsonb_set(coalesce($2, slots), $3, '1') where id = $1`,
      wallet,
      BUG ? seen : null,
      [slot],
    );
  },
  reads() {
    const load = read;
    read = async (id) => {
      current = id;
      await one('select busy from sweeps');
      return load(BUG ? current : id);
    };
    return give;
  },
};

const write = kinds[KIND]();
express()
  .post('/wallets', async (_, response) => response.json(await one('insert into wallets default values returning id')))
  .get('/wallets/:id', async ({ params }, response) => response.json(await read(params.id)))
  .post('/wallets/:id/do{/:other}', async ({ params }, response) =>
    response.json((await write(params.id, params.other)) ?? {}),
  )
  .post('/gifts/:id/cancel', async ({ params }, response) => {
    const gift = await one(
      `update gifts set state = 'cancelled' where id = $1 and state = 'open' returning id`,
      params.id,
    );
    response.status(gift ? 200 : 409).json({});
  })
  .listen(PORT, '127.0.0.1');
