import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';
import { isFixed, log, pool } from '../notes.js';

pool.on('error', log);
const queue = new Redis(process.env.REDIS_URL, { commandTimeout: 2000 }).on('error', log);

async function nextJob() {
  if (!isFixed) return (await queue.brpop('jobs', 1))?.[1];
  return (await queue.lindex('working', -1)) ?? queue.brpoplpush('jobs', 'working', 1);
}

for (let id; ;) {
  try {
    id ??= await nextJob();
    if (!id) continue;
    await pool.query("update notes set state = 'indexed' where id = $1", [id]);
    await queue.lrem('working', 0, id);
    id = undefined;
  } catch (error) {
    log(error);
    await sleep(100);
  }
}
