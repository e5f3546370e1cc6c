// TESTS chooses the tests and their order.
import assert from 'node:assert';
import { after, before, test } from 'node:test';
import request from 'supertest';
import { app, db } from './app.mjs';

// It fails unless each run of the command finds empty stores.
before(() =>
  db.query(`create table orders (id serial primary key, note text, tip int default 0,
    shipped bool default false, cancelled bool default false)`),
);
after(() => db.end());

const tests = {
  create: (id) =>
    request(app)
      .post('/orders')
      .expect(200, { id: id + 1 }),
  note: (id) => request(app).patch(`/orders/${id}`).send({ note: 'soon' }).expect(200),
  tip: (id) => request(app).patch(`/orders/${id}`).send({ tip: 5 }).expect(200),
  large: (id) => request(app).patch(`/orders/${id}`).send({ tip: 50 }).expect(200),
  ship: (id) => request(app).post(`/orders/${id}/ship`).expect(200),
  cancel: (id) => request(app).post(`/orders/${id}/cancel`).expect(200),
  late: (id) => tests.ship(id).then(() => request(app).post(`/orders/${id}/cancel`).expect(409)),
  broken: () => assert.fail('a defect of the project'),
};

for (const name of process.env.TESTS.split(' '))
  test(name, async () => tests[name]((await db.query('insert into orders default values returning id')).rows[0].id));
