// Sends the job of a scenario to a real worker, and prints its id with the ids of its deliveries. With an argument, it is that worker.
import { fork } from 'node:child_process';
import { setTimeout } from 'node:timers/promises';
import { DelayedError, Queue, UnrecoverableError, WaitingError, Worker } from 'bullmq';

const { options, act, id } = JSON.parse(process.env.SCENARIO);
const connection = { url: process.env.REDIS_URL };
const queue = new Queue('scenario', { connection });

const errors = {
  raise: () => new Error(),
  crash: () => process.kill(process.pid, 'SIGKILL'),
  DelayedError: (job, token) => job.moveToDelayed(Date.now(), token).then(() => new DelayedError()),
  WaitingError: (job, token) => job.moveToWait(token).then(() => new WaitingError()),
  RateLimitError: () => queue.rateLimit(1).then(() => Worker.RateLimitError()),
  UnrecoverableError: () => new UnrecoverableError(),
};

async function work(job, token) {
  const isFirst = (await job.log(new Function('job', `return ${id}`)(job))) === 1;
  if (isFirst && act !== 'return') throw await errors[act](job, token);
}

function serve() {
  new Worker('scenario', work, { connection, lockDuration: 3_000, stalledInterval: 200, ...options });
  process.on('disconnect', () => process.exit());
}

async function send() {
  const start = () => fork(import.meta.filename, ['worker']).on('exit', (_, signal) => signal && start());
  start();
  const job = await queue.add('job', {}, options);
  while (!['completed', 'failed'].includes(await job.getState())) await setTimeout(20);
  const { logs } = await queue.getJobLogs(job.id);
  process.stdout.write(JSON.stringify({ sent: job.id, deliveries: logs }), () => process.exit());
}

await (process.argv[2] ? serve() : send());
