import pg from 'pg';

export const db = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on('error', () => undefined);

export const statusOf = ({ rowCount }) => (rowCount === 1 ? 200 : 409);

export const purge = () => db.query('delete from orders');
