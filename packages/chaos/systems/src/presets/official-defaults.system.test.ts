import { execFile, spawnSync } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { deployedWith } from '../testing/deployed-services.ts';

const has = (client: string) => needs(spawnSync(client, ['--version']).status === 0, client);
const printed = async (client: string, words: readonly string[]) =>
  (await promisify(execFile)(client, words)).stdout.trim();

async function urlOf(preset: string): Promise<URL> {
  const { variable } = await deployedWith({ env: { PORT: '{port}', DB: '{db}' }, services: { db: preset } });
  return new URL(await variable('server', 'DB'));
}

test('PostgreSQL knows the cases and the order of letters, and is in UTC', has('psql'), async () => {
  const query = `select lower('Ä'), 'ä' < 'B', current_setting('timezone')`;

  expect(await printed('psql', [`${await urlOf('postgres')}`, '-XAtc', query])).toBe('ä|t|UTC');
});

test('MySQL knows the time zones by their names, and is in UTC', has('mysql'), async () => {
  const { port } = await urlOf('mysql');
  const query = `select convert_tz('2024-07-01 12:00', 'UTC', 'Europe/Berlin'), @@system_time_zone`;

  const row = await printed('mysql', ['--no-defaults', '-h127.0.0.1', `-P${port}`, '-uroot', '-Ne', query]);

  expect(row).toMatch(/^2024-07-01 14:00:00\S*\tUTC$/);
});
