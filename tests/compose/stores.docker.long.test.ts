import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { copyOf } from '../adapters/project.ts';
import { cardsOn, containers, provideImage, volumes } from './store-images.ts';

const timeout = 600_000;
/** .ci/beds/test installs these before the bed starts. */
const python = process.env.QFLOW_TEST_PYTHON!;
const modules = process.env.QFLOW_TEST_CONTAINER_MODULES!;

test.for(['mysql', 'redis', 'mongodb'] as const)(
  '%s runs from an image, and shows the lost update',
  { timeout },
  async (store) => {
    provideImage(store, `${store}:own`);

    const ran = await copyOf({ ...cardsOn(store), stores: `${store}=${store}:own` }).run('races');

    expect(ran, ran.said).toMatchObject({ status: 1, endpoints: { 'POST /spend': 'failed' } });
    expect([...containers(), ...volumes()]).toEqual([]);
  },
);

test("the workers get copies of Django's migrated database in Docker", { timeout }, async () => {
  provideImage('postgres', 'postgres:15');

  const ran = await copyOf({
    folder: join(import.meta.dirname, '../adapters/python/projects/django-cards'),
    command: [python, '-m', 'django', 'test', '--settings=settings', 'cards.tests'],
    stores: 'postgres=postgres:15',
  }).run('races', '--jobs', '2');

  expect(ran, ran.said).toMatchObject({ status: 1, endpoints: { 'POST /cards/{id}/spend': 'failed' } });
  expect(ran.failedInWorkers).toEqual([]);
  expect(containers()).toEqual([]);
});

const runners = {
  pytest: [python, '-m', 'pytest'],
  Jest: ['node_modules/.bin/jest', '--config', '{ "transform": {} }'],
  Vitest: ['node_modules/.bin/vitest', 'run', '--globals'],
};

test.for(Object.entries(runners))(
  'with Testcontainers under %s, the bug fails, its twin passes, and their containers keep their rows',
  { timeout },
  async ([, command]) => {
    provideImage('postgres', 'postgres:15');
    provideImage('ryuk', 'ryuk:own');
    onTestFinished(removeContainers);
    const folder = join(import.meta.dirname, 'own-tests/testcontainers');
    const variables = { RYUK_CONTAINER_IMAGE: 'ryuk:own' };
    const { run } = copyOf({ folder, command, modules, stores: 'postgres', variables });

    const ran = await run('--jobs', '2');

    expect(ran.endpoints, ran.said).toEqual({ 'POST /spend': 'failed', 'POST /redeem': 'passed' });
    expect(ran).toMatchObject({ status: 1, tests: { failed: [] }, failedInWorkers: [] });
    expect(ran.said).not.toMatch(/one worker|no sandbox/);
    expect(containers().filter((one) => !one.startsWith('ryuk'))).toEqual([]);
  },
);

test('a container gives its roles to the store, and a reused one keeps its rows', { timeout }, async () => {
  provideImage('postgres', 'postgres:15');
  onTestFinished(removeContainers);
  const folder = join(import.meta.dirname, 'own-tests/reused-container');
  const variables = { TESTCONTAINERS_RYUK_DISABLED: 'true' };

  const ran = await copyOf({
    folder,
    command: ['node', '--test', 'notes.cjs'],
    modules,
    stores: 'postgres',
    variables,
  }).run('races');

  expect(ran, ran.said).toMatchObject({ status: 0, tests: { passed: 3, failed: [] }, failedInWorkers: [] });
  expect(ran.endpoints).toEqual({ 'POST /views': 'passed' });
});

/** The stand-in for Ryuk never ends. */
function removeContainers(): void {
  const ids = execFileSync('docker', ['ps', '--all', '--quiet', '--filter=label=org.testcontainers'], {
    encoding: 'utf8',
  });
  if (ids !== '') execFileSync('docker', ['rm', '--force', '--volumes', ...ids.trim().split('\n')]);
}
