import { join } from 'node:path';
import { findingsOf } from '@qflow/core';
import { describe, expect, test, vi } from 'vitest';
import { project, withPostgres } from './run.ts';

vi.setConfig({ testTimeout: 300_000 });

const printer = `http.createServer((_, response) => response.end('ok')).listen(process.argv[1], '127.0.0.1')`;
const client = `for (const route of process.argv.slice(1)) await fetch(process.env.AT + route, { method: 'POST' });
  await fetch(process.env.AT + '/tickets/1')`;
const trafficTo = (...routes: string[]) => ({
  traffic: { run: [process.execPath, '--input-type=module', '-e', client, ...routes], env: { AT: '{url}' } },
});
const sources = {
  traffic: trafficTo('/tickets'),
  written: { operations: { ticket: { write: 'POST /tickets', read: 'GET /tickets/{ticket.id}' } } },
};

async function run(env: object, keys: object, ...words: string[]) {
  const { status, details, said } = await project({
    target: {
      start: [process.execPath, join(import.meta.dirname, 'crowded.mjs')],
      services: { db: 'postgres', printer: [process.execPath, '-e', printer, '{port}'] },
      env: { PORT: '{port}', DB: '{db}', PRINTER: '{printer}', ...env },
      promises: { within: '2s' },
      ...keys,
    },
  }).run(...words);
  const { checks = [], warnings = [], cases = [], leftOut = [] } = details[0] ?? {};
  const rules = [...checks, ...warnings]
    .flatMap(findingsOf)
    .map(({ cause }) => cause.split(':')[0])
    .sort();
  return { status, said, rules, leftOut, bursts: cases.filter(({ fault }) => fault === 'burst') };
}

describe('a burst', withPostgres, () => {
  test.each([
    ['nested', 0, 'traffic', 1, ['no-recovery', 'pool-deadlock']],
    ['nested without a transaction', 1_000, 'written', 1, ['pool-deadlock']],
    ['late connection', 0, 'traffic', 1, ['no-recovery']],
    ['lost permit', 0, 'written', 1, ['no-recovery']],
    ['plain', 500, 'traffic', 0, []],
    ['two pools', 500, 'written', 0, []],
    ['slow', 0, 'written', 0, []],
  ] as const)('judges "%s" with a pool timeout of %i ms (%s)', async (BUILD, ms, source, ...expected) => {
    const { status, rules, bursts, said } = await run({ BUILD, POOL_TIMEOUT_MS: `${ms}` }, sources[source], 'races');

    expect([status, rules, bursts.length], said).toEqual([...expected, 1]);
    expect(said).not.toContain('MaxListeners');
  });

  test('leaves the recovery open behind a rate limit', async () => {
    const { status, rules, leftOut, said } = await run({ BUILD: 'rate limit' }, sources.traffic, 'races');

    expect([status, rules], said).toEqual([0, []]);
    expect(leftOut).toContainEqual(expect.objectContaining({ why: expect.stringContaining('429') }));
  });

  test('waits for a circuit breaker to close', async () => {
    const { status, rules, said } = await run({ BUILD: 'breaker' }, { ...sources.traffic, promises: {} }, 'races');

    expect([status, rules], said).toEqual([0, []]);
  });

  test('goes to three endpoints, and to each that takes a second connection', async () => {
    const traffic = trafficTo('/adults', '/children', '/groups', '/pupils', '/tickets');
    const { bursts, said } = await run({ BUILD: 'two pools' }, traffic, 'races');

    expect(bursts, said).toHaveLength(4);
    expect(bursts).toContainEqual(expect.objectContaining({ endpoint: 'POST /tickets' }));
  });
});

describe('a call that never answers', withPostgres, () => {
  test.each([
    ['one queue', 'traffic', ['stalled-work']],
    ['one queue with a timeout', 'traffic', []],
    ['parallel jobs', 'written', []],
    ['mutex', 'written', ['stalled-work']],
    // A duplicate cannot tell it from the lock of one item.
    ['mutex', 'traffic', []],
    ['row lock', 'written', []],
    ['one thread', 'written', []],
  ] as const)('judges "%s" (%s)', async (BUILD, source, expected) => {
    const [experiment, endpoint] = source === 'traffic' ? ['calls', 'POST /tickets, '] : ['calls/ticket', ''];
    const name = `${endpoint}no answer: server → printer: POST /prints`;
    const { status, rules, said } = await run({ BUILD }, sources[source], experiment, '--case', name);

    expect([status, rules], said).toEqual([0, expected]);
  });
});
