import pg from 'pg';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
await pool.query('create table if not exists notes (id serial primary key, text text not null)');
await pool.end();
