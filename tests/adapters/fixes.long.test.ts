import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Frame } from '@qflow/core';
import { describe, expect, test, vi } from 'vitest';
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

describe('beside a getter that a page shares', () => {
  async function purses() {
    const copy = copyOf(await project('fixes', 'newest', 'pytest test_purses.py', 'postgres'));
    const path = join(copy.cwd, 'purses.py');
    const original = readFileSync(path, 'utf8');
    const edit = (before: string, after: string) => writeFileSync(path, original.replace(before, after));
    return { ...copy, edit, lineOf: (text: string) => original.slice(0, original.indexOf(text)).split('\n').length };
  }
  const READ = '        cents = balance_of(db)';
  const LOCKED = `        db.execute("select * from purses where id = 1 for update")\n${READ}`;

  test('the lock stands at the caller, and `again` tells that from a lock in the getter, also in a fresh clone', async () => {
    const { run, again, edit, lineOf } = await purses();
    const { failures, said } = await run('races', '--endpoint', 'POST /withdrawals');
    const [{ id, fix }] = failures as [(typeof failures)[number]];
    const [, line] = /Repeat: (.*)/.exec(said)!;
    expect(fix?.changes, said).toMatchObject([{ line: lineOf('# the caller'), form: 'own query' }]);

    edit('where id = 1").fetchone', 'where id = 1 for update").fetchone');
    expect(again(id!)).toMatchObject({ status: 1, said: expect.stringMatching(/now fail:\n.*test_show/) });
    edit(READ, LOCKED);
    expect(again(id!)).toMatchObject({ status: 0 });

    const clone = await purses();
    const paste = () => clone.paste(line!.replace(/--in \S+/, ''));
    expect(paste()).toMatchObject({ status: 1 });
    clone.edit(READ, LOCKED);
    expect(paste()).toMatchObject({ status: 0 });
  });

  test('`again` is calm about a case that a fix removes, unless a write has gone with it', async () => {
    const { run, again, edit } = await purses();
    const { id } = (await run('calls', '--endpoint', 'POST /withdrawals')).failures[0]!;

    edit('        db.commit()\n', '');
    expect(again(id!)).toMatchObject({ status: 0, said: expect.not.stringMatching(/no case|Inconclusive/i) });
    edit('        db.execute("insert into receipts values (60)")\n', '');
    expect(again(id!)).toMatchObject({ status: 3, said: expect.stringContaining('no longer makes the same writes') });
  });

  test('`again` passes for one fixed bug, and lists the other of its path', async () => {
    const { run, again, edit } = await purses();
    const { failures } = await run('--endpoint', 'POST /withdrawals');
    const [race, fault] = ['serial-order', 'all-or-nothing'].map(
      (check) => failures.find(({ id }) => id!.startsWith(check))!.id!,
    );

    edit('        db.commit()\n', '');
    expect(again(fault!)).toMatchObject({ status: 0, said: expect.stringContaining(`as before: ${race}`) });
    expect(again(race!)).toMatchObject({ status: 1 });
  });

  test('no transaction spans a mock', async () => {
    const { failures, said } = await (await purses()).run('calls', '--endpoint', 'POST /payouts');

    expect(
      failures.map(({ fix, notTried }) => [fix, notTried?.cause]),
      said,
    ).toEqual([[undefined, 'outside-call']]);
    expect(said).toMatch(/Fix \(not tried\): .*send_money/);
  });
});
