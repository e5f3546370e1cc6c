const { after, before, test } = require('node:test');
const request = require('supertest');
const { app, pool } = require('./app.js');

before(() =>
  pool.query(`drop table if exists plants, visits;
    create table plants (id serial primary key); create table visits (id serial primary key)`),
);
after(() => pool.end());

test('a visit is stored', () => request(app).post('/visits').expect(201));
test('a plant is stored', () => request(app).post('/plants').expect(201));
