// Invoices, and the commands that collect them. The first argument names the server or a command.
import { createServer } from 'node:http';
import pg from 'pg';

const { PORT, DB, IN_TWO_STEPS } = process.env;
const [role] = process.argv.slice(2);
const db = new pg.Pool({ connectionString: DB, max: role === 'server' ? 5 : 1 });
db.on('error', () => undefined);
const rows = async (text, ...values) => (await db.query(text, values)).rows;

async function respond({ method, url }) {
  const [, , id] = url.split('/');
  if (method === 'GET') return id ? rows('select state from invoices where id = $1', id) : [{}];
  if (id) return rows(`update invoices set state = 'void' where id = $1 and state = 'open' returning id`, id);
  if (!IN_TWO_STEPS) return rows(`insert into invoices (state) values ('open') returning id`);
  const [draft] = await rows(`insert into invoices (state) values ('draft') returning id`);
  return rows(`update invoices set state = 'open' where id = $1 returning id`, draft.id);
}

async function charge(id, headers = { 'idempotency-key': `invoice-${id}` }) {
  const request = { method: 'POST', headers: { ...headers, 'content-type': 'application/json' } };
  const response = await fetch('http://bank.test/charges', { ...request, body: JSON.stringify({ invoice: id }) });
  if (!response.ok) throw new Error(`the bank answers with ${response.status}`);
}

const OPEN = `select id from invoices where state = 'open' order by id`;
const mark = (id, state) => rows('update invoices set state = $2 where id = $1', id, state);
const settle = (id) => mark(id, 'paid');
const collect = (id) => charge(id).then(() => settle(id));
const collectWithoutKey = (id) => charge(id, {}).then(() => settle(id));
const hasLock = async () => (await rows('select pg_try_advisory_lock(1) as has'))[0].has;

async function each(work, query = OPEN) {
  for (const { id } of await rows(query)) await work(id);
}

async function inTransaction(query) {
  await rows('begin');
  await each(collect, query);
  await rows('commit');
}

async function underLock(condition, end) {
  if ((await rows(`update locks set until = ${end} where ${condition} returning id`)).length === 0) return;
  await each(collect);
  await rows('update locks set until = null');
}

const commands = {
  migrate: () =>
    rows(`create table invoices (id serial primary key, state text);
      create table rounds (id serial primary key, is_over boolean);
      create table locks (id int primary key, until timestamptz); insert into locks values (1)`),
  unlocked: () => each(collectWithoutKey),
  'marks-first': () => each((id) => settle(id).then(() => charge(id))),
  forgetful: () => each((id) => charge(id, {})),
  flagged: () => underLock('until is null', 'now()'),
  leased: () => underLock('until is null or until < now()', `now() + interval '1 hour'`),
  claims: () => each((id) => mark(id, 'charging').then(() => collect(id))),
  'gives-up': () =>
    each((id) =>
      charge(id).then(
        () => settle(id),
        () => mark(id, 'declined'),
      ),
    ),
  resumes: () => each(collect),
  'goes-on': () => each((id) => collect(id).catch(console.error)),
  limited: () => each(collect, `${OPEN} limit 1`),
  skips: () => inTransaction(`${OPEN} for update skip locked`),
  refuses: async () => ((await hasLock()) ? each(collectWithoutKey) : process.exit(3)),
  yields: async () => (await hasLock()) && each((id) => charge(id, {})),
  async logged() {
    const [{ id }] = await rows('insert into rounds (is_over) values (false) returning id');
    await each(collect);
    await rows('update rounds set is_over = true where id = $1', id);
  },
  sweep: () => rows(`delete from invoices where state = 'draft'`),
  idle: () => rows('insert into rounds (is_over) values (true)').then(() => each(collect, `${OPEN} limit 0`)),
  broken: () => rows('select from nowhere'),
};

if (role === 'server')
  createServer((request, response) =>
    respond(request).then(
      ([row]) => response.writeHead(row ? 200 : 409).end(JSON.stringify(row ?? {})),
      () => response.writeHead(503).end(),
    ),
  ).listen(PORT, '127.0.0.1');
else await commands[role]().then(() => process.exit(0));
