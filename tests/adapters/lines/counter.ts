import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { findingsOf } from '@qflow/core';
import { findProgram } from '@qflow/host';
import { afterAll, beforeAll, expect } from 'vitest';
import { project } from '../../calls/run.ts';
import { needs } from '../../support/needs.ts';

export const withStores = needs(
  existsSync('/usr/lib/postgresql') &&
    ['mysqld', 'redis-server', 'mongod'].every((name) => findProgram(name, process.env.PATH)),
  'PostgreSQL, MySQL, Redis and MongoDB',
);

/** Gives a copy of this folder after these commands, for the tests of one suite. */
export function prepared(folder: string, commands: string): () => string {
  let cwd: string;
  beforeAll(() => {
    cwd = mkdtempSync(join(tmpdir(), 'lines-'));
    cpSync(join(import.meta.dirname, folder), cwd, { recursive: true });
    execFileSync('sh', ['-c', commands], { cwd });
  });
  afterAll(() => rmSync(cwd, { recursive: true, force: true }));
  return () => cwd;
}

interface Counter {
  readonly directory: string;
  readonly start: string | readonly string[];
  readonly before?: string;
  readonly services?: object;
  readonly env?: object;
}

export function runCounter({ services, env, ...keys }: Counter, experiment = 'races/add') {
  const target = {
    ...keys,
    services: { db: 'postgres', ...services },
    env: { PORT: '{port}', STORE_URL: '{db}', ...env },
    restarts: false,
    reuse: true,
    promises: { within: '2s' },
    operations: {
      counter: 'POST /counters {"name": {value}}',
      add: 'POST /counters/{counter.id}',
    },
  };
  return project({ target }).run(experiment);
}

/** Expects a finding with a place that has the comment `the line`, and gives the output. */
export async function expectLine(counter: Counter, experiment?: string): Promise<string> {
  const { details, said } = await runCounter(counter, experiment);
  const lines = details
    .flatMap(({ checks }) => checks.flatMap(findingsOf))
    .flatMap(({ places = [] }) => places)
    .map(({ file, line }) => readFileSync(resolve(counter.directory, file!), 'utf8').split('\n')[line! - 1]);
  expect(lines, said).toContainEqual(expect.stringMatching(/ the line$/));
  return said;
}
