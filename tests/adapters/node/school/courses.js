import { addUpTo, pool } from './db.js';

export const takeSeat = async () => addUpTo(3, 'seats');

let turn = Promise.resolve();

/** Only a lock in memory keeps two callers apart. */
export async function lendBook() {
  turn = turn.then(async () => {
    const { rows } = await pool.query('select free from books where id = 1');
    await pool.query('update books set free = $1 where id = 1', [rows[0].free - 1]);
  });
  await turn;
}
