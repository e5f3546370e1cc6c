import { after, test } from 'node:test';
import request from 'supertest';
import { app, db } from './cards.js';

after(() => db.end());

test('a card pays', async () => {
  await db.query('create table if not exists cards (id serial primary key, cents int not null)');
  const [card] = (await db.query('insert into cards (cents) values (100) returning id')).rows;

  await request(app).post(`/cards/${card.id}/spend`).send({ cents: 60 }).expect(200, { spent: 60 });
});
