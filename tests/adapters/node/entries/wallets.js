// Each job of BullMQ has a table of its own. BUG=1 takes away its lock, its memory of ids, or its retries.
import { DelayedError, Queue, UnrecoverableError, Worker } from 'bullmq';
import { db } from './shop.js';

const HAS_BUG = process.env.BUG === '1';

async function putOff(job, token) {
  await job.moveToDelayed(Date.now() + 10, token);
  throw new DelayedError();
}

async function addTenIfFree(table, id) {
  const client = await db.connect();
  try {
    await client.query('begin');
    const isFree = HAS_BUG || (await client.query('select pg_try_advisory_xact_lock($1) as is', [id])).rows[0].is;
    if (!isFree) return false;
    const [{ cents }] = (await client.query(`select cents from ${table} where id = $1`, [id])).rows;
    await client.query(`update ${table} set cents = $2 where id = $1`, [id, cents + 10]);
    return true;
  } finally {
    await client.query('commit').finally(() => client.release());
  }
}

async function closeInTwoCommits(table, id) {
  await db.query(`update ${table} set cents = 10 where id = $1`, [id]);
  await db.query(`insert into ${table}_parts values ($1) on conflict do nothing`, [id]);
}

const processors = {
  /** Only its second delivery has the race. */
  async locked(job, token) {
    if (!job.data.hasWaited) await job.updateData({ ...job.data, hasWaited: true }).then(() => putOff(job, token));
    if (!(await addTenIfFree('locked', job.data.id))) await putOff(job, token);
  },
  async steps(job) {
    while (job.data.step !== 2) {
      const cents = job.data.step === 1 ? (HAS_BUG ? 'cents + 10' : '10') : '0';
      await db.query(`update steps set cents = ${cents} where id = $1`, [job.data.id]);
      await job.updateData({ ...job.data, step: (job.data.step ?? 0) + 1 });
    }
  },
  once: (job) =>
    db.query(
      `with seen as (insert into once_parts values ($2) on conflict do nothing returning id)
      update once set cents = cents + 10 where id = $1 ${HAS_BUG ? '' : 'and exists (select from seen)'}`,
      [job.data.id, job.id],
    ),
  attempts: (job) => closeInTwoCommits('attempts', job.data.id),
  final: (job) =>
    closeInTwoCommits('final', job.data.id).catch((error) => {
      throw HAS_BUG ? new UnrecoverableError(error.message) : error;
    }),
};

export const optionsOf = (name) => (name === 'steps' || (name === 'attempts' && HAS_BUG) ? { attempts: 1 } : {});

export function startQueue() {
  const connection = { url: process.env.REDIS_URL };
  return {
    queue: new Queue('wallets', { connection, defaultJobOptions: { attempts: 3 } }),
    worker: new Worker('wallets', (job, token) => processors[job.name](job, token), { connection }),
  };
}
