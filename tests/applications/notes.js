import pg from 'pg';

export const isFixed = process.env.FIXED === '1';

export const log = (error) => console.error(error.message);

export const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 1000,
  query_timeout: 1000,
});

export const insertNote = async (text) =>
  (await pool.query('insert into notes (text) values ($1) returning *', [text])).rows[0];

export const findNote = async (id) => (await pool.query('select * from notes where id = $1', [id])).rows[0];
