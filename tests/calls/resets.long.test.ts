import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { findProgram } from '@qflow/host';
import { describe, expect, test, vi } from 'vitest';
import { needs } from '../support/needs.ts';
import { project, withPostgres } from './run.ts';

vi.setConfig({ testTimeout: 900_000 });

const script = (name: string) => [process.execPath, join(import.meta.dirname, 'resets', name)];

describe.each([
  ['postgres', withPostgres],
  ['mysql', needs(existsSync('/usr/sbin/mariadbd'), 'MariaDB: apt-get install mariadb-server')],
  ['mongodb', needs(Boolean(findProgram('mongod', process.env.PATH)), 'MongoDB: the package "mongodb" of conda-forge')],
])('where the tests drop their database of %s', (STORE, withStore) => {
  function run(BUG: string) {
    const env = { BUG, STORE, DB: '{db}' };
    const traffic = { run: [...script('client.mjs'), '{url}'], env };
    const target = { start: script('server.mjs'), services: { db: STORE }, env: { PORT: '{port}', ...env }, traffic };
    return project({ target, experiments: ['races'] }).run();
  }

  test('a missing unique index fails, and its twin passes', withStore, async () => {
    const [bug, twin] = [await run('1'), await run('0')];

    expect(bug.endpoints, bug.said).toEqual({ 'POST /users': 'failed' });
    expect(twin.endpoints, twin.said).toEqual({ 'POST /users': 'passed' });
    expect(twin.status, twin.said).toBe(0);
  });
});
