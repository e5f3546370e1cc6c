import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Frame } from '@qflow/core';
import { describe, expect, test, vi } from 'vitest';
import { modulesOf } from './node/packages.ts';
import { copyOf, type Project } from './project.ts';
import { project } from './python/environments.ts';

vi.setConfig({ testTimeout: 600_000 });

/** The fix of the project's only failure. Each line of it is given by its comment. */
async function fixOf(given: Project, suite: string) {
  const { cwd, run } = copyOf(given);
  const { said, failures, failedInWorkers, leftOut } = await run(suite, '--jobs', '1');
  const commentAt = ({ file = '', line = 0 }: Frame) =>
    /(?:#|\/\/) (.*)/.exec(readFileSync(join(cwd, file), 'utf8').split('\n')[line - 1]!)?.[1];

  expect([failures.length, failedInWorkers], said).toEqual([1, []]);
  expect(said).toContain('Fix (tried):');
  expect(leftOut).not.toContain('qflow_repair');
  const { changes, newErrors } = failures[0]!.fix!;
  return {
    newErrors,
    changes: changes.map((one) => ({
      ...one,
      lines: [one, ...(one.until ? [one.until] : [])].map(commentAt),
      commits: one.commits?.map(commentAt),
    })),
  };
}

describe.each(['postgres', 'mysql'])('SQLAlchemy on %s', (store) => {
  const fixIn = async (name: string, suite = 'races') =>
    fixOf(await project('fixes', 'newest', `pytest test_library.py::test_${name}`, store), suite);

  test('a limit gets a lock on the parent', async () => {
    expect(await fixIn('lend')).toMatchObject({
      newErrors: undefined,
      changes: [{ kind: 'lock', table: 'readers', lines: ['the parent'], code: 'with_for_update=True' }],
    });
  });

  test('a lock that a commit releases gets a longer transaction, and no second lock', async () => {
    expect((await fixIn('fine')).changes).toMatchObject([
      { kind: 'transaction', lines: ['the released lock', 'the late write'], commits: ['the release'] },
    ]);
  });

  test('a request that fails halfway gets one transaction', async () => {
    expect((await fixIn('pay', 'calls')).changes).toMatchObject([
      { kind: 'transaction', lines: ['the first half', 'the second half'], commits: ['the first half'] },
    ]);
  });

  test('a row that is looked for and then inserted gets a unique index', async () => {
    expect(await fixIn('add_author')).toMatchObject({
      newErrors: ['duplicate'],
      changes: [{ kind: 'unique-index', table: 'authors', columns: ['name'], lines: ['the lookup'] }],
    });
  });

  test('a limit without a parent gets SERIALIZABLE', async () => {
    expect(await fixIn('take_seat')).toMatchObject({
      newErrors: ['serialization'],
      changes: [{ kind: 'serializable', lines: ['the count', 'the seat'] }],
    });
  });
});

test.each([
  ['knex', '.forUpdate()'],
  ['sequelize', '{ transaction, lock: true }'],
  ['typeorm', "lock: { mode: 'pessimistic_write' }"],
  ['drizzle', ".for('update')"],
])('a lost update gets a lock and a transaction in the terms of %s', async (library, code) => {
  const given = {
    folder: join(import.meta.dirname, 'node/fixes'),
    command: ['node', '--test', 'cards.spec.js'],
    stores: 'postgres',
    modules: await modulesOf('mappers'),
    variables: { LIBRARY: library },
  };

  expect((await fixOf(given, 'races')).changes).toMatchObject([
    { kind: 'lock', table: 'cards', lines: [`the read of ${library}`], library, code },
    { kind: 'transaction', library },
  ]);
});
