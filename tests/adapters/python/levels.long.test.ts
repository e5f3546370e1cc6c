import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { copyOf } from '../project.ts';
import { project } from './environments.ts';

vi.setConfig({ testTimeout: 600_000 });

const library = async (tests: string, BUG = '') =>
  copyOf(await project('levels', 'newest', `pytest -k ${tests}`, 'postgres', { BUG }));

test('stamps and a change log fail no run, and a GET that only stamps is a read', async () => {
  const { status, said, endpoints } = await (await library('(list)or(rename)')).run();

  expect(endpoints, said).toEqual({ 'PUT /books/1': 'passed', 'PUT /shelves/1': 'passed', 'PUT /readers/1': 'passed' });
  expect(status, said).toBe(0);
  expect(said).toMatch(/^Note .* change log journal.*^Passed: 1 note ·/ms);
});

test('the same table with an amount is a ledger, and its three endpoints are one cause', async () => {
  const { status, said, failures } = await (await library('rename', 'ledger')).run('races');

  expect([status, failures.length], said).toEqual([1, 3]);
  expect(said).toContain('Failed: 1 wrong data ·');
});

test('a 500 in a race is an error at its check, which fails unless --fail-on wrong-data or a baseline file excuses it', async () => {
  const { run } = await library('lend');
  const baseline = ['--baseline', 'known.yaml'];

  const failed = await run('races');
  const lenient = await run('races', '--fail-on', 'wrong-data');
  await run('races', ...baseline, '--update-baseline');
  const known = await run('races', ...baseline);

  expect([failed.status, lenient.status, known.status], failed.said + known.said).toEqual([1, 0, 0]);
  expect(lenient.said).toContain('No wrong data: 1 error ·');
  expect(failed.result?.findings).toMatchObject([
    { level: 'error', status: 'new', places: { 0: { source: expect.stringContaining('# the check') } } },
  ]);
  expect(failed.said).toContain('A unique constraint exists');
  expect(known.said).toContain('Passed: 1 known ·');
});

test('`again` fails for an error, and passes after a fix that changes the calls', async () => {
  const { cwd, run, again } = await library('lend');
  const { id } = (await run('races')).failures[0]!;

  const before = again(id);
  const source = join(cwd, 'library.py');
  const fixed = readFileSync(source, 'utf8')
    .replace('db.execute("select 1 from loans where book_id = 1").fetchone()', 'not inserted(db)')
    .replace('    db.execute("insert into loans values (1)")\n', '');
  const upsert = 'return db.execute("insert into loans values (1) on conflict do nothing").rowcount';
  writeFileSync(source, `${fixed}\n\ndef inserted(db):\n    ${upsert}\n`);
  const after = again(id);

  expect([before.status, after.status], before.said + after.said).toEqual([1, 0]);
  expect(after.said).toContain('All cases of its paths run next');
});

test('a lost update is shown at the read of its value, and not at a later test for existence', async () => {
  const { failures, said } = await (await library('honour')).run('races');

  expect(failures[0]?.places?.[0]?.source, said).toContain('# the read');
});

test('a save that inserts a deleted row again is named so, and gets a lock', async () => {
  const { said } = await (await library('scrap')).run('races');

  expect(said).toMatch(/brings a deleted row of shelves back.*Fix \(tried\): Lock the row of shelves/s);
});

test('a commit after the response is one cause for all endpoints, with its own fix', async () => {
  const { said } = await (await library('rename', 'late')).run('calls');

  expect(said).toMatch(
    /# the late commit.*Fix \(not tried\): Commit before the response.*same fix.*Failed: 1 wrong data ·/s,
  );
});

test.each([
  ['', 0],
  ['torn', 1],
])('a job that only tests run inside the request is no finding (%s)', async (bug, code) => {
  const { status, said, leftOut } = await (await library('take_back', bug)).run('calls');

  expect([status, leftOut.includes('only tests run it inside the request')], said).toEqual([code, code === 0]);
});
