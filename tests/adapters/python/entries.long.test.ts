import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { copyOf } from '../project.ts';
import { project } from './environments.ts';

vi.setConfig({ testTimeout: 600_000 });

const PYTEST = 'pytest -p pytest_django.plugin --ds settings shop/tests.py -k';

async function shop(command: string, BUG: string, stores = 'postgres') {
  const words = command.startsWith('pytest')
    ? command
    : `django test --settings settings ${command.replace(/\S+/g, 'shop.tests.$&')}`;
  return copyOf(await project('entries', 'entries', words, stores, { BUG }));
}

const twins = [
  ['1', 'failed', 1],
  ['0', 'passed', 0],
] as const;

const all = (outcome: string, ...names: string[]) => Object.fromEntries(names.map((name) => [name, outcome]));

test.for(twins)('the tasks of each queue, with BUG=%s', async ([BUG, outcome, code]) => {
  const { run } = await shop('Queues WorkerOfDramatiq', BUG, 'postgres,redis');

  const { status, said, endpoints, failedInWorkers } = await run('races');

  const tasks = ['called', 'delayed', 'in_huey', 'in_django', 'in_rq', 'in_dramatiq'];
  expect(endpoints, said).toEqual(all(outcome, ...tasks.map((name) => `task shop.tasks.take_${name}`)));
  expect([status, failedInWorkers], said).toEqual([code, []]);
});

test.for(twins)('views with requests from factories, under pytest, with BUG=%s', async ([BUG, outcome, code]) => {
  const { status, said, endpoints } = await (await shop(`${PYTEST} Views`, BUG)).run('races');

  expect(endpoints, said).toEqual(all(outcome, 'POST /items/{item_id}/order', 'POST /purchases'));
  expect(status, said).toBe(code);
});

test.for(twins)('a command gets faults, by its name and by a method, with BUG=%s', async ([BUG, outcome, code]) => {
  const { status, said, endpoints, result } = await (await shop('Commands', BUG)).run();

  expect([status, endpoints], said).toEqual([code, { 'command unlist': outcome }]);
  expect(result?.endpoints?.[0]?.requests).toBe(2);
});

test.for(twins)('a task with late acknowledgement runs twice, with BUG=%s', async ([BUG, outcome, code]) => {
  const { status, said, endpoints } = await (await shop('Redelivery', BUG)).run('calls');

  expect([status, endpoints], said).toEqual([code, { 'task shop.tasks.alert': outcome }]);
});

test.for(twins)('a task of another test races a request on its rows, with BUG=%s', async ([BUG, outcome, code]) => {
  const { status, said, endpoints } = await (await shop('Partners', BUG)).run('races');

  expect(endpoints, said).toEqual(all(outcome, 'POST /items/{item_id}/hide', 'task shop.tasks.empty_all'));
  expect(status, said).toBe(code);
});

test.for(twins)(
  'a method of a row in a scoped session, whose caller commits, with BUG=%s',
  async ([BUG, outcome, code]) => {
    const { run } = copyOf(await project('scoped-rows', 'newest', 'pytest', 'postgres', { BUG }));

    const { status, said, endpoints } = await run('--entry', 'Account.charge');

    expect([status, endpoints], said).toEqual([code, { 'function accounts.Account.charge': outcome }]);
  },
);

test('guesses fail the run, and leave out a factory, a save and a function that a request runs', async () => {
  const { status, said, endpoints, failures, tests } = await (await shop('Functions', '1')).run('races');

  expect(endpoints, said).toEqual({
    'function shop.stock.take_or_refuse': 'passed',
    // The request is a partner in a race that fails.
    'POST /items/{item_id}/reserve': 'failed',
    ...all('failed', 'function shop.stock.give_back', 'function shop.stock.take_async'),
  });
  expect([status, tests?.withoutRequest], said).toEqual([1, ['shop.tests.Functions.test_inner']]);
  expect(failures.map(({ excuse }) => excuse?.split('skip: ')[1]).sort()).toEqual([
    '[function shop.stock.give_back]',
    '[function shop.stock.take_async]',
  ]);
});

test('the twin of a guess passes', async () => {
  const { status, said } = await (await shop('Functions.test_guessed', '0')).run();

  expect(status, said).toBe(0);
});

test('a named function fails the run, `again` repeats it, and a misspelt name is told', async () => {
  const { run, again } = await shop('Functions.test_guessed', '1');

  const { status, said, failures } = await run('races', '--entry', 'shop.stock:give_back', '--entry', 'giv_back');

  expect(status, said).toBe(1);
  expect(said).toContain('Warning: the entry "giv_back" is not tested');
  expect(again(failures[0]!.id)).toMatchObject({
    status: 1,
    said: expect.stringContaining('--entry shop.stock:give_back'),
  });
});

test('a new entry fails under a baseline file, also under that of an earlier release', async () => {
  const { cwd, run } = await shop('Functions.test_request Views.test_factory', '1');
  const baseline = ['races', '--baseline', 'known.yaml'];
  await run(...baseline, '--update-baseline', '--test', 'shop.tests.Functions');
  const file = join(cwd, 'known.yaml');
  const written = readFileSync(file, 'utf8');

  const current = await run(...baseline);
  writeFileSync(file, written.replace(/^( *revision:) \d+$/m, '$1 3'));
  const earlier = await run(...baseline);

  expect([current.status, earlier.status], current.said + earlier.said).toEqual([1, 1]);
});
