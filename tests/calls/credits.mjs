// A credit goes through RabbitMQ to a worker, which books it. BUG names one bug; without it each credit counts once.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from 'amqplib';
import pg from 'pg';

const { AMQP_URL, BUG, DATABASE_URL, PORT } = process.env;
const log = (error) => console.error(`Error: ${error.message}`);
const pool = new pg.Pool({ connectionString: DATABASE_URL }).on('error', log);

async function openChannel(onClose) {
  const connection = (await connect(AMQP_URL, { noDelay: true })).on('error', log);
  const channel = (await connection.createConfirmChannel()).on('error', log);
  await channel.assertQueue('credits');
  return channel.on('close', onClose);
}

let opening;
async function publish(credit) {
  opening ??= openChannel(() => (opening = undefined));
  const channel = await opening.catch((error) => {
    opening = undefined;
    throw error;
  });
  channel.sendToQueue('credits', Buffer.from(JSON.stringify(credit)));
  await channel.waitForConfirms();
}

async function route({ method, url }) {
  const [, things, id] = url.split('/');
  if (things !== 'accounts') return [404, {}];
  if (method === 'GET') return [200, (await pool.query('select cents from accounts where id = $1', [id])).rows[0]];
  if (id === undefined) return [201, (await pool.query('insert into accounts default values returning id')).rows[0]];
  const credit = { id: randomUUID(), account: id };
  // After a lost confirm, the message is in the queue twice.
  const publishing = publish(credit).catch(() => publish(credit));
  await (BUG === 'swallowed' ? publishing.catch(log) : publishing);
  return [202, {}];
}

async function book({ id, account }) {
  const statement = `with new as (insert into credits values ($1, $2) on conflict do nothing returning account)
    update accounts set cents = cents + 10 where id in (select account from new)`;
  while (!(await pool.query(statement, [BUG === 'doubled' ? randomUUID() : id, account]).catch(log))) await sleep(50);
}

async function work(channel, message) {
  if (BUG === 'early-ack') channel.ack(message);
  await book(JSON.parse(message.content));
  if (BUG !== 'early-ack') channel.ack(message);
}

async function consume() {
  const again = () => setTimeout(consume, Number(process.env.RECONNECT_MS ?? 100));
  const channel = await openChannel(again).catch((error) => void (BUG === 'gives-up' ? log(error) : again()));
  await channel?.consume('credits', (message) => work(channel, message).catch(log)).catch(log);
}

const roles = {
  server: () =>
    createServer(async (request, response) => {
      const [status, body] = await route(request).catch((error) => [503, { error: log(error) }]);
      response.writeHead(status).end(JSON.stringify(body));
    }).listen(PORT, process.env.LISTEN_ON ?? '127.0.0.1'),
  worker: consume,
  async migrate() {
    await pool.query(`create table if not exists accounts (id serial primary key, cents int default 0);
      create table if not exists credits (id uuid primary key, account int references accounts)`);
    await pool.end();
  },
};
await roles[process.argv[2]]();
