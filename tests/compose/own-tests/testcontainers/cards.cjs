const assert = require('node:assert');
const { PostgreSqlContainer } = require('@testcontainers/postgresql');
const express = require('express');
const { Client } = require('pg');
const request = require('supertest');

/** Each file has a new container, whose init script makes the cards. Each test begins from a snapshot. */
module.exports = function testPayments(route, card, lock) {
  let container;

  async function inTransaction(work) {
    const client = new Client(container.getConnectionUri()).on('error', console.error);
    try {
      await client.connect();
      await client.query('begin');
      const result = await work(client);
      await client.query('commit');
      return result;
    } finally {
      await client.end();
    }
  }

  const app = express().post(route, async (_, response) => {
    await inTransaction(async (client) => {
      const { rows } = await client.query(`select cents from cards where id = $1 ${lock}`, [card]);
      await client.query('update cards set cents = $1 where id = $2', [rows[0].cents - 10, card]);
    });
    response.end();
  });

  beforeAll(async () => {
    const script = { source: 'schema.sql', target: '/docker-entrypoint-initdb.d/schema.sql' };
    container = await new PostgreSqlContainer('postgres:15').withCopyFilesToContainer([script]).start();
    await container.snapshot();
  }, 120_000);

  beforeEach(() => container.restoreSnapshot(), 60_000);

  afterAll(async () => {
    const { output } = await container.exec(['psql', '-U', 'test', '-Atc', 'select sum(cents) from cards']);
    await container.stop();
    assert.equal(output, '200\n');
  }, 60_000);

  test.each(['first', 'second'])('the %s test of a card pays', async () => {
    await request(app).post(route).expect(200);

    const { rows } = await inTransaction((client) => client.query('select sum(cents) from cards'));
    expect(rows).toEqual([{ sum: '190' }]);
  });
};
