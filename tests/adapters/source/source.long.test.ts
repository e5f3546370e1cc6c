import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { modulesOf } from '../node/packages.ts';
import { copyOf } from '../project.ts';

vi.setConfig({ testTimeout: 600_000 });

const [PATCH, SHIP, CANCEL] = ['PATCH /orders/{id}', 'POST /orders/{order}/ship', 'POST /orders/{id}/cancel'];

const orders = async (TESTS: string, BUGS = '', stores = 'postgres') =>
  copyOf({
    folder: join(import.meta.dirname, 'orders'),
    command: [process.execPath, '--test', 'suite.mjs'],
    modules: await modulesOf('quick'),
    variables: { TESTS, BUGS },
    stores,
  });

const namesOf = (tests: readonly string[] = []) => tests.map((name) => name.split(' ').at(-1)).sort();

test('the sound twins pass, and a test gets the next id', async () => {
  const { failedInWorkers, status, said, tests } = await (await orders('create note tip ship cancel late')).run();

  expect({ status, tests }, said).toEqual({ status: 0, tests: { passed: 6, failed: [], runs: 1 } });
  expect(failedInWorkers, said).toEqual([]);
});

test('the second path of an endpoint fails, and each report names its test', async () => {
  const { said, result, failures, out } = await (await orders('note tip', 'path')).run(
    'races',
    '--report',
    'html,junit,markdown,sarif',
  );

  expect(result?.endpoints, said).toMatchObject([
    { name: PATCH, paths: [{ outcome: 'failed' }, { outcome: 'passed' }] },
  ]);
  const reports = readdirSync(out).filter((name) => /\.(html|xml|md|sarif)$/.test(name));
  expect([namesOf(failures[0]?.tests), reports.length]).toEqual([['tip'], 4]);
  for (const name of reports) expect(readFileSync(join(out, name), 'utf8'), name).toMatch(/suite\.mjs \S+ tip/);
});

test.each([
  ['ship cancel', ['cancel', 'ship']],
  ['cancel ship', ['cancel', 'ship']],
  ['late', ['late']],
])('the tests "%s" show a pair, and show it again alone', async (names, senders) => {
  const { run } = await orders(`${names} create`, 'pair');

  const { said, failures } = await run('races');

  expect(
    failures.map(({ endpoints, tests }) => [endpoints?.toSorted(), namesOf(tests)]),
    said,
  ).toEqual([[[CANCEL, SHIP], senders]]);
  const { id, cases, tests = [] } = failures[0]!;
  const again = await run('races', '--case', cases[0]!, ...tests.flatMap((name) => ['--test', name]));
  expect(again, again.said).toMatchObject({ status: 1, failures: [{ id }], tests: { passed: senders.length } });
});

test('a baseline file keeps its test in any order, and only new damage or a lost endpoint is red', async () => {
  const first = await orders('tip large', 'path');
  const flags = ['races', '--baseline', join(first.cwd, 'known.yaml')];
  expect(await first.run(...flags, '--update-baseline')).toMatchObject({ status: 0 });

  const reversed = await (await orders('large tip', 'path')).run(...flags);
  expect([reversed.status, namesOf(reversed.result?.findings?.[0]?.tests)], reversed.said).toEqual([0, ['tip']]);
  const renamed = await (await orders('large', 'path')).run(...flags);
  expect(renamed, renamed.said).toMatchObject({ status: 0, endpoints: { [PATCH]: 'failed' } });
  expect(await (await orders('tip ship cancel', 'path pair')).run(...flags)).toMatchObject({ status: 1 });
  expect(await (await orders('ship')).run(...flags)).toMatchObject({ status: 3, endpoints: { [PATCH]: 'gone' } });
});

test('a failing test is named, and gives no pass', async () => {
  const { status, said, tests } = await (await orders('ship broken')).run('races');

  expect([status, tests?.passed, namesOf(tests?.failed)], said).toEqual([3, 1, ['broken']]);
  expect(said).toContain('broken failed');
});

test('a file skips an endpoint, and --endpoint selects one', async () => {
  const { cwd, run } = await orders('tip ship cancel', 'path', '');
  writeFileSync(
    join(cwd, 'chaos.yaml'),
    `target:\n  services: { db: postgres }\n  tests: { run: npm test, skip: ['${PATCH}'] }`,
  );

  const { status, said, endpoints } = await run('chaos.yaml', 'races', '--endpoint', '*/cancel');

  expect([status, endpoints], said).toEqual([0, { [PATCH]: 'skip', [SHIP]: 'not-selected', [CANCEL]: 'passed' }]);
});

test.each([['--jobs', '2'], ['--quick'], ['--for', '5m']])('%s finds the bug', async (...flags) => {
  const { status, said, endpoints } = await (await orders('tip ship', 'path')).run(...flags);

  expect([status, endpoints[PATCH]], said).toEqual([1, 'failed']);
});

test('--try lists the paths, and runs no case', async () => {
  const { status, said } = await (await orders('note tip', 'path')).run('--try');

  expect(said).toMatch(/with 2 paths\n.*changes orders\.note.*\n.*raises orders\.tip/);
  expect(status).toBe(0);
});
