import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { needs } from '../support/needs.ts';
import { causesOf, project } from './run.ts';

vi.setConfig({ testTimeout: 900_000 });

const node = (file: string, ...words: string[]) => [process.execPath, join(import.meta.dirname, file), ...words];
const stores = { db: 'postgres', mq: 'rabbitmq' };

const credits = (env: object = {}, keys: object = {}) =>
  project({
    target: {
      start: node('credits.mjs', 'server'),
      before: node('credits.mjs', 'migrate'),
      services: { ...stores, worker: { start: node('credits.mjs', 'worker') } },
      env: { PORT: '{port}', DATABASE_URL: '{db}', AMQP_URL: '{mq}', ...env },
      operations: {
        account: { write: 'POST /accounts', read: 'GET /accounts/{account.id}' },
        credit: { write: 'POST /accounts/{account.id}/credits' },
      },
      promises: { within: '5s' },
      ...keys,
    },
  });

const requests = 'POST:/accounts POST:/accounts/1/credits GET:/accounts/1';
const recorded = { operations: undefined, traffic: { run: node('recorded/client.js', '{url}', requests).join(' ') } };

describe('credits', needs(existsSync('/usr/lib/rabbitmq'), 'RabbitMQ: apt-get install rabbitmq-server'), () => {
  test('the twin passes without a warning, although it publishes and gets messages twice', async () => {
    const { status, said } = await credits().run('races/credit', 'calls/credit', '--fail-on=warning');

    expect(status, said).toBe(0);
  });

  test('an early ack loses the job when the worker dies', async () => {
    const { details, said } = await credits({ BUG: 'early-ack' }).run('calls/credit');
    const failed = details[0]!.cases!.filter(({ outcome }) => outcome === 'failed').map(({ fault }) => fault);

    expect(causesOf(details).join(), said).toMatch(/^lost-job/);
    expect(failed).toContain('killed before');
  });

  test.each([
    ['doubled', 'lost: server → mq: publish credits', 'doubled'],
    ['doubled', 'cut: worker → mq: ack credits', 'doubled'],
    ['swallowed', 'outage: server → mq: publish credits', 'lost-job'],
  ])('the bug %s shows in "%s" as %s, with a worker that is slow to reconnect', async (BUG, name, rule) => {
    const { details, said, status } = await credits({ BUG, RECONNECT_MS: '3000' }).run('calls/credit', '--case', name);

    expect([status, causesOf(details)], said).toEqual([1, [expect.stringContaining(rule)]]);
  });

  test('a worker that gives up at a refused login fails the run', async () => {
    const { status, said } = await credits({ BUG: 'gives-up' }).run(
      'calls/credit',
      '--case',
      'refused: worker → mq: a new connection',
    );

    expect([status, said]).toEqual([1, expect.stringContaining('fail calls/credit: keeps-trying')]);
  });

  test('a message without a consumer gives no verdict', async () => {
    const { status, said } = await credits({}, { services: stores }).run('races/credit');

    expect([status, said]).toEqual([3, expect.stringContaining('no consumer')]);
  });

  test.each([
    ['', 0],
    ['early-ack', 1],
  ])('traffic with the bug "%s" exits with %i', async (BUG, code) => {
    const { status, said, endpoints } = await credits({ BUG }, recorded).run('races', 'calls');

    expect([status, Object.values(endpoints).sort()], said).toEqual([code, [code ? 'failed' : 'passed', 'passed']]);
    // The worker would retry a credit for the missing account 2 for ever.
    expect(said).toContain('neighbouring indices in requests with jobs');
  });
});
