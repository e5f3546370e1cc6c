import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { project, withPostgres } from '../calls/run.ts';

const client = join(import.meta.dirname, '../calls/recorded/client.js');

const invitations = (BUG: string, keys: object = {}) =>
  project({
    target: {
      start: [process.execPath, join(import.meta.dirname, 'invitations.mjs')],
      services: { db: 'postgres', mail: 'smtp' },
      env: { BUG, PORT: '{port}', DATABASE_URL: '{db}', SMTP_URL: '{mail}' },
      traffic: { run: `${process.execPath} ${client} {url} POST:/invitations/ann` },
      promises: { within: '1s' },
      ...keys,
    },
  });

describe('invitations', { ...withPostgres, timeout: 300_000 }, () => {
  test('a race sends two mails, and the result has neither their body nor the login', async () => {
    const { status, said, out } = await invitations('1', { compare: ['mail'] }).run('races');

    expect(status, said).toBe(1);
    expect(said).toMatch(/ann@b\.test.*Café at five/);
    expect(readFileSync(join(out, 'result.json'), 'utf8')).not.toMatch(/private-(body|login)/);
  });

  test('the twin sends one', async () => {
    const { status, said } = await invitations('', { compare: ['mail'] }).run('races', '--fail-on=warning');

    expect(status, said).toBe(0);
  });

  test('the twin loses no mail after a fault', async () => {
    const { status, said, details } = await invitations('').run('calls');

    expect(status, said).toBe(0);
    for (const fault of ['error', 'cut', 'lost'])
      expect(JSON.stringify(details[0]!.cases)).toContain(`${fault}: server → mail: MAIL`);
  });
});
