// A payout is stored, and a BullMQ worker takes it from the wallet. With BUG=1 a job that runs again takes it twice.
import { Queue, Worker } from 'bullmq';
import express from 'express';
import Redis from 'ioredis';
import pg from 'pg';

const { BUG, DATABASE_URL, PORT, REDIS_URL } = process.env;
const log = (error) => console.error(error);
const db = new pg.Pool({ connectionString: DATABASE_URL }).on('error', log);
const row = async (text, ...values) => (await db.query(text, values)).rows[0];
const redis = (maxRetriesPerRequest) => new Redis(REDIS_URL, { maxRetriesPerRequest }).on('error', log);

async function pay({ data: { id } }) {
  await row(
    `with due as (update payouts set paid = true where id = $1 ${BUG === '1' ? '' : 'and not paid'} returning wallet)
    update wallets set cents = cents - 10 where id in (select wallet from due)`,
    id,
  );
}

function serve() {
  const queue = new Queue('payouts', { connection: redis(1) }).on('error', log);
  express()
    .post('/wallets', async (_, response) =>
      response.json(await row('insert into wallets default values returning id')),
    )
    .get('/wallets/:id', async ({ params }, response) =>
      response.json(await row('select * from wallets where id = $1', params.id)),
    )
    .post('/wallets/:id/payouts', async ({ params }, response) => {
      const payout = await row('insert into payouts (wallet) values ($1) returning id', params.id);
      await queue.add('pay', payout, { attempts: 20, backoff: 200, removeOnComplete: true });
      response.status(202).json(payout);
    })
    .listen(PORT, '127.0.0.1');
}

const timing = { lockDuration: 1_000, stalledInterval: 500, runRetryDelay: 200, drainDelay: 1, maxStalledCount: 10 };
const roles = {
  serve,
  work: () => new Worker('payouts', pay, { connection: redis(null), ...timing }).on('error', log),
  async migrate() {
    await db.query(`create table wallets (id serial primary key, cents int default 100);
      create table payouts (id serial primary key, wallet int references wallets, paid bool default false)`);
    await db.end();
  },
};
await roles[process.argv[2]]();
