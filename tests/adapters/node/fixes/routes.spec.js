// One test for each route of the module in LIBRARY. Each route has a race, and a row of its own.
import { after, test } from 'node:test';
import { inspect } from 'node:util';
import express from 'express';
import pg from 'pg';
import request from 'supertest';
import { Refusal } from './rules.js';

const { routes, migrate, close } = await import(`./${process.env.LIBRARY}`);
const LOST_RACE = /duplicate key|UniqueConstraint|could not serialize|write conflict/i;

async function makeTables(id) {
  const db = new pg.Client(process.env.DATABASE_URL);
  await db.connect();
  await db.query(`drop table if exists "Cards", owners, seats, likes, votes;
    create table owners (id int primary key);
    create table "Cards" (id int primary key, cents int not null, owner_id int references owners);
    create table seats (id serial primary key);
    insert into "Cards" values (${id}, 100)`);
  await migrate((sql) => db.query(sql));
  await db.end();
}

const app = express();
for (const [id, [name, route]] of Object.entries(routes).entries()) {
  app.post(`/${name}`, async (_, response) => {
    try {
      await route(id + 1);
      response.sendStatus(204);
    } catch (thrown) {
      if (!(thrown instanceof Refusal || LOST_RACE.test(inspect(thrown, { depth: 5 })))) throw thrown;
      response.sendStatus(409);
    }
  });
  test(name, async () => {
    await (process.env.MONGODB_URL ? migrate() : makeTables(id + 1));
    await request(app).post(`/${name}`).expect(204);
  });
}
after(close);
