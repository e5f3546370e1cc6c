import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { copyOf } from '../project.ts';
import { project } from './environments.ts';

vi.setConfig({ testTimeout: 600_000 });

const library = async (tests: string, BUG: string) =>
  copyOf(await project('pairs', 'newest', `pytest -k ${tests}`, 'postgres', { BUG }));

const club = async (tests: string, BUG: string) =>
  copyOf(
    await project('django-pairs', 'newest', `django test --settings settings club.tests.${tests}`, 'postgres', { BUG }),
  );

const OTHER_USER = 'the same request of another user';

describe.each(['1', '0'])('with BUG=%s', (BUG) => {
  /** The twin has to pass in the same race. */
  function expectRace(ended: Awaited<ReturnType<ReturnType<typeof copyOf>['run']>>, partner: string, table: string) {
    const { status, said, failures, cases } = ended;
    const found = failures.map(({ lanes, damage }) => [lanes.join(), damage?.map((one) => one.table).join()]);

    expect(
      cases.filter((name) => name.includes(partner) && !/with its duplicate:/.test(name)),
      said,
    ).not.toEqual([]);
    expect([status, found], said).toEqual(
      BUG === '1' ? [1, [[expect.stringContaining(partner), expect.stringContaining(table)]]] : [0, []],
    );
  }

  test.each([
    ['a partner names the row by another column', 'stale', 'POST /scans', 'books'],
    ['each of two entries writes what the other checks', 'skew', 'POST /carts/{cart}/close', 'carts'],
    ['a second user registers and logs in as the test has', 'session', OTHER_USER, 'guests'],
    ['another test has the login of a second user', 'staff', OTHER_USER, 'guests'],
    ['a row of the test has the key of a second user', 'branch', OTHER_USER, 'guests'],
    ['a sibling needs a fresh name', 'shelf', 'its copy with fresh values', 'shelves'],
    ['the last accepted request has its own memory', 'limit', 'its duplicate at the limit', 'loans'],
  ])('%s', async (_, tests, partner, table) => {
    expectRace(await (await library(tests, BUG)).run('races'), partner, table);
  });

  test.each(['OnlyUser', 'StoredUser'])('Django gives a second user to %s', async (tests) => {
    expectRace(await (await club(tests, BUG)).run('races'), OTHER_USER, 'club_berth');
  });

  test('a function with a row as its argument meets the request of another test', async () => {
    const ended = await (await club('RowArgument', BUG)).run('races', '--entry', 'service');

    expectRace(ended, 'POST /boats/{code}/sail', 'club_boat');
  });

  test('a refused request that would only read is held between its reads', async () => {
    const { said, cases, failures } = await (await library('test_reader', BUG)).run('races');

    expect(cases.join(), said).toContain('without a write');
    expect(
      failures.filter(({ consequence }) => consequence === 'crash'),
      said,
    ).toHaveLength(Number(BUG));
  });

  test('two entries that lock in opposite order deadlock', async () => {
    const { said, failures } = await (await library('deadlock', BUG)).run('races');

    expect(
      failures.map(({ damage }) => damage?.[0]?.kind),
      said,
    ).toEqual(BUG === '1' ? ['deadlock'] : []);
  });

  test('only a loop of locks that neither its query nor its code sorts gets a note', async () => {
    const { status, said, warnings } = await (await library('loop', BUG)).run('races');
    const notes = warnings.filter(({ cause }) => cause.startsWith('unsorted-locks'));

    expect([status, notes.map(({ endpoints }) => endpoints)], said).toEqual([
      0,
      BUG === '1' ? [['POST /lists/{name}/by-query']] : [],
    ]);
    expect(/nothing sorts\s+\(library\.py:\d+/.test(said), said).toBe(BUG === '1');
  });
});

test.each(['staff', 'limit'])('`again` repeats the finding of %s', async (tests) => {
  const { run, again } = await library(tests, '1');
  const { failures } = await run('races');

  const { status, said } = again(failures[0]!.id);

  expect([status, said]).toEqual([1, expect.stringContaining('Failed: 1 wrong data')]);
});

test('a new pair fails under a baseline file, also under that of an earlier release', async () => {
  const { cwd, run } = await library('staff', '1');
  const baseline = ['races', '--baseline', 'known.yaml'];
  // One test alone has no second login, so this file knows the path without its bug.
  await run(...baseline, '--update-baseline', '--test', 'test_library.py::test_staff[ada]');
  const file = join(cwd, 'known.yaml');

  const current = await run(...baseline);
  writeFileSync(file, readFileSync(file, 'utf8').replace(/^( *revision:) \d+$/m, '$1 3'));
  const earlier = await run(...baseline);

  expect([current.status, earlier.status], current.said + earlier.said).toEqual([1, 1]);
});
