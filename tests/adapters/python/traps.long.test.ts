import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { copyOf } from '../project.ts';
import { decoy } from './decoy.ts';
import { project } from './environments.ts';

vi.setConfig({ testTimeout: 900_000 });

async function races(selection: string) {
  const variables = { DECOY_PORT: (await decoy()).port };
  return copyOf(await project('django-traps', 'newest', `pytest ${selection}`, '', variables)).run(
    'races',
    '--config',
    'chaos.yaml',
  );
}

// The twins run apart, since a sound request truly fails in a race with a buggy one.
test('no set-up of a test becomes a finding, and each replacement is named', async () => {
  const { failedInWorkers, said, endpoints, failures, tests, leftOut } = await races('test_set_ups.py -k not(buggy)');

  const sound = ['mocks', 'http', 'system', 'login', 'mail', 'jobs', 'outer', 'class'];
  const tasks = ['by_celery', 'by_huey', 'by_django', 'refund'];
  expect(endpoints, said).toEqual({
    ...Object.fromEntries(sound.map((name) => [`POST /sound/${name}`, 'passed'])),
    ...Object.fromEntries(tasks.map((name) => [`task shop.outside.${name}`, 'skip'])),
    'POST /sound/deferred': 'test-setup',
    'POST /sound/broken': 'test-setup',
  });
  expect({ failures, tests }, said).toEqual({ failures: [], tests: { passed: 12, failed: [], runs: 1 } });
  expect(failedInWorkers, said).toEqual([]);
  const ofShop = ['price', 'fee', ...tasks].map((name) => `shop.outside.${name}`);
  for (const name of [...ofShop, 'requests.adapters', 'httpcore', 'mail', 'django.core.cache', 'SQLite'])
    expect.soft(leftOut).toContain(name);
});

test('a one-shot mock, a forced login and mail in memory hide no bug', async () => {
  const { failedInWorkers, said, endpoints, tests } = await races('test_set_ups.py -k buggy');

  expect(endpoints, said).toMatchObject({ 'POST /buggy/mocks': 'failed', 'POST /buggy/login': 'failed' });
  expect(said).toMatch(/two requests of POST \/buggy\/mail .* in mail/);
  expect(tests, said).toEqual({ passed: 3, failed: [], runs: 1 });
  expect(failedInWorkers, said).toEqual([]);
});

test.for([
  ['two versions of one view', 'top-up'],
  ['a row of settings that is made on first use', 'first-use'],
])('the findings of %s have one group', async ([, word]) => {
  const { said, failures } = await races(`test_findings.py -k ${word}`);

  expect(failures.length, said).toBeGreaterThan(1);
  expect([...new Set(failures.map(({ group }) => group))], said).toEqual([expect.any(String)]);
});

test('the error behind a 500 is reported', async () => {
  const { out, said } = await races('test_findings.py -k sign-up');

  const logs = readdirSync(out, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('server.err'));
  expect(logs.map((file) => readFileSync(join(out, file), 'utf8')).join(), said).toMatch(/in sign_up.*IntegrityError/s);
});
