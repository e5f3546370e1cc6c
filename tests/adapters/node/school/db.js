import pg from 'pg';

export const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, allowExitOnIdle: true });
pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}));

/** Adds a row unless the table is full. Without the bug, the callers take turns at the row of the school. */
export async function addUpTo(most, table) {
  const client = await pool.connect();
  try {
    await client.query('begin');
    if (process.env.BUG !== '1') await client.query('select from schools where id = 1 for update');
    const { rows } = await client.query(`select count(*)::int as taken from ${table}`);
    if (rows[0].taken >= most) throw new Error(`no more ${table}`);
    await client.query(`insert into ${table} default values`);
    await client.query('commit');
  } finally {
    await client.query('rollback').catch(() => {});
    client.release();
  }
}
