// A room takes two guests, and only an empty one can close. With BUG=1 no request locks the room before it counts.
import express from 'express';
import mysql from 'mysql2/promise';

const { BUG, DATABASE_URL, PORT } = process.env;
const pool = mysql.createPool(DATABASE_URL);
await pool.query('create table if not exists rooms (id serial primary key, closed bool default false)');
await pool.query('create table if not exists guests (room int, name varchar(20), primary key (room, name))');

const inRoom =
  (work) =>
  async ({ params }, response) => {
    const db = await pool.getConnection();
    try {
      await db.query('begin');
      const [[room]] = await db.query(`select * from rooms where id = ? ${BUG === '1' ? '' : 'for update'}`, [
        params.id,
      ]);
      const [guests] = await db.query('select name from guests where room = ?', [params.id]);
      const isDone = await work(db, room, guests, params.name);
      await db.query('commit');
      db.release();
      response.sendStatus(isDone ? 200 : 409);
    } catch (error) {
      db.destroy();
      throw error;
    }
  };

function join(db, room, guests, name) {
  return !room.closed && guests.length < 2 && db.query('insert ignore into guests values (?, ?)', [room.id, name]);
}

const close = (db, room, guests) =>
  guests.length === 0 && db.query('update rooms set closed = true where id = ?', [room.id]);

express()
  .post('/rooms', async (_, response) =>
    response.json({ id: (await pool.query('insert into rooms () values ()'))[0].insertId }),
  )
  .get('/rooms/:id', async ({ params }, response) =>
    response.json((await pool.query('select name from guests where room = ?', [params.id]))[0]),
  )
  .put('/rooms/:id/guests/:name', inRoom(join))
  .post('/rooms/:id/close', inRoom(close))
  .listen(PORT, '127.0.0.1');
