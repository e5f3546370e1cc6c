const assert = require('node:assert/strict');
const { test } = require('node:test');
const { PostgreSqlContainer } = require('@testcontainers/postgresql');
const express = require('express');
const { Client } = require('pg');
const request = require('supertest');

const script = { source: 'schema.sql', target: '/docker-entrypoint-initdb.d/schema.sql' };
const start = () => new PostgreSqlContainer('postgres:15').withCopyFilesToContainer([script]).withReuse().start();

async function query(container, user, text) {
  const address = { host: container.getHost(), port: container.getPort(), database: container.getDatabase() };
  const client = new Client({ ...address, user, password: user }).on('error', console.error);
  await client.connect();
  return client.query(text).finally(() => client.end());
}

test('a tenant views only its own notes', async () => {
  const container = await start();
  const app = express().post('/views', async (_, response) => {
    const { rowCount } = await query(container, 'north', 'update notes set views = views + 1');
    response.json({ viewed: rowCount });
  });

  await request(app).post('/views').expect({ viewed: 1 });
});

test('a tenant deletes no note', async () => {
  await assert.rejects(query(await start(), 'north', 'delete from notes'), /permission denied/);
});

test('a second start finds the rows of the first', async () => {
  await query(await start(), 'test', "insert into notes (tenant) values ('west')");

  const { rowCount } = await query(await start(), 'test', "select from notes where tenant = 'west'");

  assert.equal(rowCount, 1);
});
