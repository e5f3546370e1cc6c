import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { causesOf, project, withPostgres } from './run.ts';

vi.setConfig({ testTimeout: 300_000 });

const sources = {
  operations: (path: string) => ({ operations: { add: `POST ${path}` } }),
  retries: (path: string) => ({ operations: { add: { write: `POST ${path}?{key}`, retried: true } } }),
  traffic: (path: string) => ({
    traffic: {
      run: [process.execPath, '-e', `fetch(process.env.AT + '${path}', { method: 'POST' })`],
      env: { AT: '{url}' },
    },
  }),
};

const desk = (source: keyof typeof sources, path: string, env: object) =>
  project({
    target: {
      start: [process.execPath, join(import.meta.dirname, 'masks.mjs')],
      services: { db: 'postgres' },
      env: { PORT: '{port}', DB: '{db}', ...env },
      promises: { within: '1s' },
      restarts: false,
      ...sources[source](path),
    },
  });

describe.each([
  ['operations', {}],
  ['operations', { SLOT: '1 day', FIRST: 'current_date' }],
  ['traffic', {}],
  ['traffic', { SLOT: '1 minute' }],
] as const)('two bookings from %s with %j', withPostgres, (source, env) => {
  test('fail when they get the same time', async () => {
    const { details, said } = await desk(source, '/visits', { ...env, BUG: 'unlocked' }).run('races');

    expect(causesOf(details), said).toEqual(['no-serial-order: visits']);
    expect(said).toContain('starts = ');
  });

  test('pass under a lock, with equal stamps and expiries', async () => {
    const { status, said } = await desk(source, '/visits', env).run('races', '--fail-on', 'warning');

    expect(status, said).toBe(0);
  });
});

describe('a retry after a gap in ids', withPostgres, () => {
  test.each([
    ['traffic', {}],
    ['traffic', { DECLARED: '1' }],
    ['retries', { IDS: 'sequence', NEWEST: 'newest' }],
  ] as const)('passes from %s with %j', async (source, env) => {
    const { status, said } = await desk(source, '/tickets', env).run('calls');

    expect(status, said).toBe(0);
  });

  test.each([{ BUG: 'stub' }, { BUG: 'desk' }, { BUG: 'desk', DECLARED: '1' }])(
    'fails with a pointer to another row: %j',
    async (env) => {
      const { details, said } = await desk('traffic', '/tickets', env).run('calls');

      expect(causesOf(details).join(), said).toContain(`${env.BUG}s`);
    },
  );
});
