import assert from 'node:assert';
import { test } from 'node:test';
import postgres from 'postgres';
import { supertest } from '../clients.js';

const sql = postgres(process.env.DATABASE_URL);

const post = supertest({
  async redeem(id) {
    const [{ balance }] = await sql`select balance from cards where id = ${id}`;
    if (balance < 10) return 409;
    const { count } = await sql`update cards set balance = balance - 10 where id = ${id} and balance >= 10`;
    return count === 1 ? 200 : 409;
  },
});

test('redeem', async () => {
  await sql`create table cards as select 1 as id, 10 as balance`;
  assert.equal(await post('/cards/1/redeem'), 200);
  // The runner fails a test that waits forever, but overlooks such a hook.
  await sql.end();
});
