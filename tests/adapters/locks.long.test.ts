import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { categoriesOf } from '@qflow/core';
import { describe, expect, test, vi } from 'vitest';
import { modulesOf } from './node/packages.ts';
import { copyOf, type Project } from './project.ts';
import { project } from './python/environments.ts';

vi.setConfig({ testTimeout: 600_000 });

describe.each(['1', '0'])('with BUG=%s', (BUG) => {
  const nursery = (...tests: readonly string[]) =>
    project('locks', 'quick', `pytest ${tests.map((one) => `test_nursery.py::test_${one}`).join(' ')}`, 'postgres', {
      BUG,
    });

  /** The bug has one failure, with a place on the line that has this comment. The twin passes. */
  async function expectBug(given: Project, suite: string, rule: string, comment: string) {
    const { cwd, run } = copyOf(given);
    const ended = await run(suite, '--jobs', '1');
    const { status, said, failures, failedInWorkers } = ended;
    const found = failures.map(({ cause, places = [] }) => [
      cause.split(':')[0],
      places.map(({ file, line = 0 }) => readFileSync(join(cwd, file), 'utf8').split('\n')[line - 1]).join(),
    ]);

    expect([status, found], said).toEqual(BUG === '1' ? [1, [[rule, expect.stringContaining(comment)]]] : [0, []]);
    expect(failedInWorkers, said).toEqual([]);
    return ended;
  }

  test('a failed release loses the transaction, while a write that is rolled back on purpose is a note', async () => {
    const { cases, warnings } = await expectBug(await nursery('order'), 'calls', 'incomplete', 'the ignored release');

    expect(cases.join()).toContain('release');
    expect(warnings.map(({ excuse }) => excuse)).toContainEqual(expect.stringContaining('savepoint'));
  });

  test.each(['first_delivery', 'later_delivery', 'keyless_delivery'])(
    'an upsert deadlocks with its reversed copy in a %s',
    async (name) => {
      const { cases } = await expectBug(await nursery(name), 'races', 'error-in-race', 'the unsorted upsert');

      expect(cases.join()).toContain('between its rows');
    },
  );

  test('an unsorted update deadlocks with a sorted lock, and with itself in a note', async () => {
    const given = await nursery('water', 'feed');
    const { failures, warnings } = await expectBug(given, 'races', 'error-in-race', 'the unsorted update');

    expect(failures.map(({ summary }) => summary)).toEqual(BUG === '1' ? [expect.stringContaining('a copy')] : []);
    expect(warnings.map(({ cause }) => cause)).toEqual(BUG === '1' ? ['unsorted-statement: plants'] : []);
  });

  test.each([
    ['cover', 'uncover'],
    ['uncover', 'cover'],
  ])('it does so where %s and %s each change nothing in the test of the other', async (...tests) => {
    const { cases } = await expectBug(await nursery(...tests), 'races', 'error-in-race', 'the unsorted reset');

    expect(cases.join().includes('between its rows')).toBe(BUG === '1');
  });

  test('a second connection from the same pool deadlocks that pool in Python', async () => {
    const { cases } = await expectBug(await nursery('visit'), 'races', 'pool-deadlock', 'the second connection');

    expect(cases.join()).toContain('burst');
  });

  test('it does so in Node.js, whose process then serves the next test', async () => {
    const given = {
      folder: join(import.meta.dirname, 'node/pool'),
      command: ['node', '--test', 'app.spec.js'],
      stores: 'postgres',
      modules: await modulesOf('quick'),
      variables: { BUG },
    };
    const { endpoints } = await expectBug(given, 'races', 'pool-deadlock', 'the second connection');

    expect(endpoints['POST /plants']).toBe('passed');
  });
});

test('a case that cannot stop its statement is left out, and has not passed', async () => {
  const given = await project('locks', 'quick', 'pytest test_nursery.py::test_prune', 'postgres', { BUG: '1' });
  const { status, said, leftOut, result } = await copyOf(given).run('races', '--jobs', '1');
  const cases = categoriesOf(result!).flatMap(({ details }) => details.flatMap(({ cases = [] }) => cases));

  expect(status, said).toBe(0);
  expect(leftOut).toContain('could not stop that statement');
  expect(cases.filter(({ name }) => name.includes('moved rows'))).toEqual([]);
});
