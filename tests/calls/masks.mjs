// Visits at the next free time, and tickets that other tables point to. BUG names a defect.
import { createServer } from 'node:http';
import pg from 'pg';

const {
  PORT,
  DB,
  BUG,
  SLOT = '30 minutes',
  FIRST = 'now()',
  IDS = 'counter',
  NEWEST = 'newest_id',
  DECLARED,
} = process.env;
const pool = new pg.Pool({ connectionString: DB });
pool.on('error', () => undefined).on('connect', (client) => client.on('error', () => undefined));
const pointer = DECLARED ? 'int references tickets' : 'int';
await pool.query(`
  create table if not exists visits (id serial primary key, starts timestamptz, made timestamptz default now(),
    held_until timestamptz(0) default now() + interval '15 minutes', pay_by date default current_date + 14);
  create table if not exists tickets (id serial primary key, request text);
  create table if not exists stubs (id serial primary key, ticket_id ${pointer});
  create table if not exists desks (id int primary key, ${NEWEST} ${pointer});
  create table if not exists sequences (id int primary key, last int);
  insert into tickets values (0) on conflict do nothing;
  insert into desks values (1, 0) on conflict do nothing;
  insert into sequences values (1, 0) on conflict do nothing`);

async function inTransaction(work) {
  const client = await pool.connect();
  try {
    await client.query('begin');
    const result = await work(async (text, ...values) => (await client.query(text, values)).rows[0]);
    await client.query('commit');
    client.release();
    return result;
  } catch (error) {
    client.release(true);
    throw error;
  }
}

const book = () =>
  inTransaction(async (one) => {
    if (BUG !== 'unlocked') await one('select pg_advisory_xact_lock(1)');
    const { free } = await one(`select coalesce(max(starts), ${FIRST}) + $1 as free from visits`, SLOT);
    return one('insert into visits (starts) values ($1) returning id', free);
  });

async function issue(key) {
  const [known] = key ? (await pool.query('select id from tickets where request = $1', [key])).rows : [];
  if (known) return known;
  const drawn = IDS === 'counter' && (await pool.query('update sequences set last = last + 1 returning last')).rows[0];
  return inTransaction(async (one) => {
    const { id } = await one(
      `insert into tickets (id, request) values (coalesce($1, nextval('tickets_id_seq')), $2) returning id`,
      drawn.last,
      key,
    );
    // The guess is right until the ids have a gap.
    const guess = BUG && (await one('select 2 * count(*) - 2 - max(id) as id from tickets')).id;
    await one('insert into stubs (ticket_id) values ($1)', BUG === 'stub' ? guess : id);
    await one(`update desks set ${NEWEST} = $1`, BUG === 'desk' ? guess : id);
    return { id };
  });
}

createServer(async ({ url }, response) => {
  const [path, key] = url.split('?');
  try {
    response.end(JSON.stringify((await { '/visits': book, '/tickets': issue }[path]?.(key)) ?? {}));
  } catch {
    response.writeHead(503).end();
  }
}).listen(PORT, '127.0.0.1');
