const { test } = require('node:test');
const express = require('express');
const { Client } = require('pg');
const request = require('supertest');
const mappers = require('./mappers.js');

test('a card is spent', async (context) => {
  const db = new Client(process.env.DATABASE_URL);
  await db.connect();
  await db.query('drop table if exists cards; create table cards (id int primary key, cents int)');
  await db.query('insert into cards values (7, 100)');
  await db.end();
  const { spend, close } = await mappers[process.env.LIBRARY]();
  context.after(close);
  const app = express().post('/cards/:id/spend', async ({ params }, response) => {
    await spend(Number(params.id));
    response.sendStatus(204);
  });

  await request(app).post('/cards/7/spend').expect(204);
});
