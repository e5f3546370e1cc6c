const assert = require('node:assert');
const pg = require('pg');
const request = require('supertest');
const makeApp = require('../app.js');
const setUps = require('./set-ups.js');

const { it, before, after, beforeAll, afterAll } = globalThis.it ? globalThis : require('node:test');

let setUp;

(before ?? beforeAll)(async () => {
  const client = new pg.Client(process.env.DATABASE_URL);
  await client.connect();
  await client.query(`create table if not exists cards (id int primary key, balance int);
    create table if not exists receipts (id serial primary key, card int);
    create table if not exists shops (id int primary key)`);
  await client.end();
  setUp = await setUps[process.env.SET_UP]();
});
(after ?? afterAll)(() => setUp.close());

for (const name of ['spend', 'redeem', 'pay', 'give']) {
  it(name, () =>
    setUp.around(async (db) => {
      // A row that an earlier test has left would make this one fail.
      await db.query('insert into cards values (1, 10)');
      await request(makeApp(db)).post(`/${name}/1`).expect(200);
      assert.equal((await db.query('select balance from cards'))[0].balance, 0);
    }),
  );
}
