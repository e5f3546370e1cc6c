import pg from 'pg';

export const BUG = process.env.BUG === '1';
/** `short` ends the traffic of a scenario early, and `reversed` reorders it. */
export const { TESTS } = process.env;
export const ordered = (...items) => (TESTS === 'reversed' ? items.reverse() : items);
export const lock = BUG ? '' : 'for update';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}));
const rowsFrom =
  (client) =>
  async (text, ...values) =>
    (await client.query(text, values)).rows;
export const sql = rowsFrom(pool);

export async function transaction(work) {
  const client = await pool.connect();
  try {
    await client.query('begin');
    const result = await work(rowsFrom(client));
    await client.query('commit');
    client.release();
    return result;
  } catch (error) {
    client.release(true);
    throw error;
  }
}

export const counterTable = (table) => `${table} as select 1 as id, 0 as total`;

/** Raises a counter. With BUG, two requests at once raise it by one. */
export async function raise(table) {
  const [{ total }] = await sql(`select total from ${table}`);
  await sql(`update ${table} set total = ${BUG ? total : 'total'} + 1`);
  return [200];
}

/** Changes a balance. With BUG, two requests at once overdraw it. */
export async function book(table, id, change) {
  const [{ cents }] = await sql(`select cents from ${table} where id = $1`, id);
  if (cents + change < 0) return [402];
  const guard = BUG ? '' : 'and cents + $2 >= 0';
  const rows = await sql(`update ${table} set cents = cents + $2 where id = $1 ${guard} returning id`, id, change);
  return [rows.length > 0 ? 200 : 402];
}

/** The rows 101 and 102 hold 100 cents each. */
export const balanceTable = (table) => `${table} as select generate_series(101, 102) as id, 100 as cents`;

/** A body that is text goes out as a form, and any other as JSON. */
export async function send(line, body) {
  const [method, path] = line.split(' ');
  const isForm = typeof body === 'string';
  const response = await fetch(process.env.BASE_URL + path, {
    method,
    body: isForm ? body : JSON.stringify(body),
    headers: { 'content-type': isForm ? 'application/x-www-form-urlencoded' : 'application/json' },
  });
  if (!response.ok) throw new Error(`${line} got ${response.status}`);
  return response.json();
}
