import { describe, expect, test, vi } from 'vitest';
import { causesOf, installed, project, withPostgres } from './run.ts';

vi.setConfig({ testTimeout: 900_000, hookTimeout: 900_000 });

const wallet = { write: 'POST /wallets', read: 'GET /wallets/{wallet.id}' };
const written = (suffix = '', more = {}) => ({
  operations: { wallet, act: `POST /wallets/{wallet.id}/do${suffix}`, ...more },
});
const recorded = (suffix = '') => ({
  traffic: `node client.js {url} POST:/wallets POST:/wallets POST:/wallets/1/do${suffix} GET:/wallets/1 GET:/wallets/2`,
});

describe('actors', withPostgres, () => {
  const folder = installed('recorded');

  test.each([
    ['deliveries', 'races/act', 'overlapping-jobs: wallets', written()],
    [
      'cancellation',
      'races/act',
      'no-serial-order: gifts',
      written('', { cancel: { write: 'POST /gifts/{act.id}/cancel', refused: 409 } }),
    ],
    ['locks', 'races/act', 'error-in-race: wallets', written('/{payee.id}', { payee: 'POST /wallets' })],
    ['flag', 'calls/traffic', 'stuck-timer: sweeps', recorded()],
    ['ticks', 'races/traffic', 'overlapping-jobs: wallets', recorded()],
    ['locks', 'races/traffic', 'error-in-race: wallets', recorded('/2')],
    ['slots', 'races/traffic', 'no-serial-order: wallets', recorded('/0')],
    ['reads', 'races/traffic', 'foreign-read: GET /wallets/*', recorded()],
  ])('%s in %s: the bug gives %s, and its twin nothing', async (KIND, experiment, cause, keys) => {
    const hasQueue = KIND === 'deliveries';
    const run = (BUG: string) =>
      project({
        target: {
          start: 'node actors.js',
          directory: folder(),
          services: { db: 'postgres', ...(hasQueue && { queue: 'redis' }) },
          env: { KIND, BUG, PORT: '{port}', DATABASE_URL: '{db}', ...(hasQueue && { REDIS_URL: '{queue}' }) },
          promises: { within: hasQueue ? '4s' : '1s' },
          ...keys,
        },
      }).run(experiment, '--fail-on=warning');
    const bug = await run('1');
    expect(
      causesOf(bug.details.map((one) => ({ ...one, checks: [...one.checks, ...(one.warnings ?? [])] }))),
      bug.said,
    ).toContain(cause);

    const twin = await run('0');
    expect(twin.status, twin.said).toBe(0);
  });
});
