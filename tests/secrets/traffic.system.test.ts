import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { project, withPostgres } from '../calls/run.ts';

const SECRETS = /madeup|4242 4242|cvc[^0-9]{1,8}987/;
const program = (name: string): string[] => [process.execPath, join(import.meta.dirname, name)];

test('no output has a card, a secret setting or the token of a path, and routes and sentences stay whole', {
  ...withPostgres,
  timeout: 300_000,
}, async () => {
  const { run, cwd } = project({
    target: {
      start: program('accounts.mjs'),
      services: { db: 'postgres' },
      env: { PORT: '{port}', DB: '{db}' },
      traffic: { run: [...program('accounts-client.mjs'), '{url}'] },
    },
  });
  const holding = (pattern: string): string =>
    spawnSync('grep', ['-rlE', '--exclude-dir=data', pattern, cwd], { encoding: 'utf8' }).stdout;

  const { status, said, endpoints } = await run('races', '--verbose', '--report=html,markdown,junit,csv,sarif');

  expect(status, said).toBe(1);
  expect(endpoints).toEqual({
    'POST /forgot-password': 'never-succeeded',
    'POST /invitations/*/accept': 'never-succeeded',
    'POST /reset-password/*': 'failed',
  });
  expect(said).toContain('untested: POST /forgot-password');
  expect(said).toContain('"select value from password_settings" while B (its duplicate) ran');
  expect(said).not.toMatch(SECRETS);
  expect(holding(SECRETS.source)).toBe('');
  expect(holding('/forgot-password ."password":"[*]{3}"')).toContain('server.out');
});
