// Gift cards. Two purchases at the same moment can spend the same money. FIXED=1 puts the condition into the write.
import express from 'express';
import pg from 'pg';

const condition = process.env.FIXED === '1' ? 'and cents >= $2' : '';

export const db = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on('error', console.error);

async function spend(id, cents) {
  const [card] = (await db.query('select cents from cards where id = $1', [id])).rows;
  if (card.cents < cents) return false;
  return (await db.query(`update cards set cents = cents - $2 where id = $1 ${condition}`, [id, cents])).rowCount === 1;
}

export const app = express().post('/cards/:id/spend', express.json(), async ({ params, body }, response) => {
  if (await spend(params.id, body.cents)) response.json({ spent: body.cents });
  else response.status(402).json({ error: 'not enough left' });
});
