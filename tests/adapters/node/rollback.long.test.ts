import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test, vi } from 'vitest';
import { copyOf } from '../project.ts';
import type { PackageSet } from './packages.ts';
import { shop } from './shop.ts';

vi.setConfig({ testTimeout: 600_000 });

const NODE_TEST = 'node --test test/cards.spec.js';
const MOCHA = 'mocha --timeout 30000 test/cards.spec.js';

/** @param setUp an export of rollback/test/set-ups.js */
async function run(setUp: string, command = NODE_TEST, packages: PackageSet = 'rollback') {
  const project = await shop(command, { packages, node: 24, variables: { SET_UP: setUp } });
  return copyOf({ ...project, folder: fileURLToPath(new URL('rollback', import.meta.url)) }).run('--jobs', '1');
}

const endpoint = (name: string): string => `POST /${name}/{id}`;

test.each<[string, string, PackageSet]>([
  ['pg', NODE_TEST, 'rollback'],
  ['savepoints', MOCHA, 'rollback'],
  ['pool of one', NODE_TEST, 'rollback'],
  ['pg-transactional-tests', NODE_TEST, 'rollback'],
  ['knex', 'jest cards.spec', 'rollback'],
  ['sequelize', MOCHA, 'rollback'],
  ['typeorm', NODE_TEST, 'rollback'],
  ['slonik', NODE_TEST, 'rollback'],
  ['slonik', MOCHA, 'slonik23'],
  ['joining', MOCHA, 'rollback'],
  ['joining', 'jest cards.spec', 'slonik23'],
])('tests that roll back show both bugs, and none in their twins: %s, %s, %s', async (...choice) => {
  const { status, said, endpoints, failures, failedInWorkers, leftOut } = await run(...choice);

  expect({ status, failedInWorkers }, said).toEqual({ status: 1, failedInWorkers: [] });
  expect(endpoints, said).toEqual({
    [endpoint('spend')]: 'failed',
    [endpoint('pay')]: 'failed',
    [endpoint('redeem')]: expect.stringMatching(/passed|failed/),
    [endpoint('give')]: expect.stringMatching(/passed|failed/),
  });
  const alone = failures.flatMap((one) => (one.endpoints?.length === 1 ? one.endpoints : []));
  expect(new Set(alone), said).toEqual(new Set([endpoint('spend'), endpoint('pay')]));
  // A twin may only fail as the partner of the race.
  for (const one of failures.filter((one) => one.endpoints?.length !== 1))
    expect(one.endpoints, said).toContain(endpoint('spend'));
  expect(leftOut).toContain("the application's own pool");
});

test.each([
  ['postgres.js', 'only if pg, Knex'],
  ['kysely', 'only if pg, Knex'],
  ['truncate', 'Run TRUNCATE and changes of the schema before that transaction'],
])('where no case can run, the first stage says so, and no worker starts: %s', async (setUp, words) => {
  const { status, said, endpoints, out } = await run(setUp);

  expect(status, said).toBe(3);
  expect(Object.values(endpoints), said).toEqual(Array(4).fill('test-setup'));
  expect(said).toMatch(new RegExp(`Observed 4 tests.*\\n.*Warning: no case can run for .*${words}`));
  expect(existsSync(join(out, 'races+calls/tests/deployment/logs/worker.log'))).toBe(false);
});

test('a sound request whose transaction the tests hide is untested, and does not fail', async () => {
  const { said, endpoints } = await run('hidden');

  expect(endpoints, said).toEqual({
    [endpoint('spend')]: 'failed',
    [endpoint('redeem')]: 'test-setup',
    [endpoint('pay')]: 'test-setup',
    [endpoint('give')]: 'test-setup',
  });
  expect(said).toContain('hides whether it has one of its own');
});
