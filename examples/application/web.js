import express from 'express';
import pg from 'pg';

export const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const app = express().use(express.json());

app.post('/notes', async (request, response) => {
  const { rows } = await pool.query('insert into notes (text) values ($1) returning id', [request.body.text]);
  response.status(201).json(rows[0]);
});

app.get('/notes/:id', async (request, response) => {
  const { rows } = await pool.query('select * from notes where id = $1', [request.params.id]);
  if (rows.length === 0) response.sendStatus(404);
  else response.json(rows[0]);
});

const server = app.listen(process.env.PORT, process.env.HOST ?? '127.0.0.1');
process.on('SIGTERM', () => server.close(() => pool.end()));
