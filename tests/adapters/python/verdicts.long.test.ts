import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { copyOf } from '../project.ts';
import { project } from './environments.ts';

vi.setConfig({ testTimeout: 600_000 });

async function theatre(tests: readonly string[], BUG = '', SLOW_SECONDS = '0') {
  const chosen = tests.map((name) => `(${name})`).join('or');
  return copyOf(await project('verdicts', 'newest', `pytest -k ${chosen}`, 'postgres', { BUG, SLOW_SECONDS }));
}

function edit(cwd: string, before: string, after: string): void {
  const source = join(cwd, 'theatre.py');
  writeFileSync(source, readFileSync(source, 'utf8').replace(before, after));
}

test('`again` fails for a fix that only moves the race, and passes for one that locks', async () => {
  const { cwd, run, again } = await theatre(['sell'], '1');
  const { id } = (await run('races')).failures[0]!;

  const check = 'if not db.execute("select 1 from shows where free > 0").fetchone(): return False';
  edit(cwd, '# a second check', check);
  const moved = again(id);
  edit(cwd, '"" if HAS_BUG else " for update"', '" for update"');
  const locked = again(id);

  expect([moved.status, locked.status], moved.said + locked.said).toEqual([1, 0]);
  expect(moved.said).toContain(`The paths of ${id} still fail`);
  // The lock has changed the call of the stored case, which is no reason to look for it in further tests.
  expect(locked.said).not.toContain('with more tests');
});

test('`again` fails while another endpoint of the group has the bug', async () => {
  const { cwd, run, again } = await theatre(['sell', 'give'], '1');
  const { failures } = await run('races');
  const { id } = failures.find(({ endpoints }) => endpoints?.join() === 'POST /tickets')!;

  edit(cwd, '        return "", 201 if', '        db.execute("lock table shows")\n        return "", 201 if');
  const { status, said } = again(id);

  expect(status, said).toBe(1);
  expect(said).toMatch(/All cases of its paths run next.*POST \/gifts/s);
});

test('--for observes the whole suite although that outlasts it, and the run is partial', async () => {
  const { run } = await theatre(['applaud', 'slow', 'sell'], '', '6');

  const { status, said, tests } = await run('--for', '5s');

  expect([status, tests?.passed], said).toEqual([0, 3]);
  expect(said).toContain('The observation has used up the time of --for');
  expect(said).toMatch(/^Partial: no findings · 0 of 2 endpoints tested, [12] more in part in /m);
  expect(said).not.toContain('Passed');
});

test('--for finds the bug of the last test', async () => {
  const { status, said } = await (await theatre(['slow', 'sell'], '1', '6')).run('--for', '5s');

  expect(status, said).toBe(1);
});

test('a guessed function without a race leaves a full run inconclusive, until the baseline file lists it', async () => {
  const { cwd, run } = await theatre(['applaud', 'print'], '1');
  const baseline = ['--baseline', 'known.yaml'];

  const full = await run('races');
  const bounded = await run('--quick');
  await run('races', ...baseline, '--update-baseline');
  const known = await run('races', ...baseline);

  expect(full.endpoints, full.said).toEqual({ 'POST /applause': 'passed', 'function theatre.print_ticket': 'no-race' });
  expect([full.status, bounded.status, known.status], bounded.said + known.said).toEqual([3, 0, 0]);
  expect(readFileSync(join(cwd, 'known.yaml'), 'utf8')).toMatch(/^untested:.*print_ticket.*no-race/ms);
});

test('faults alone do not test a procedure, and one atomic statement gets its race', async () => {
  const { status, said, endpoints, cases } = await (await theatre(['applaud', 'procedure'])).run();

  expect(endpoints, said).toEqual({ 'POST /applause': 'passed', 'POST /invitations/procedure': 'no-race' });
  expect(cases).toContainEqual(expect.stringMatching(/^POST \/applause.*with its duplicate/));
  expect(status).toBe(3);
});

test.each([
  ['1', 'failed'],
  ['', 'passed'],
])(
  'a check and an insert in one query text or function are raced before their commit (BUG=%s)',
  async (bug, outcome) => {
    const { said, endpoints } = await (await theatre(['text', 'transaction', 'function'], bug)).run();

    expect(endpoints, said).toEqual({
      'POST /invitations/text': outcome,
      'POST /invitations/transaction': outcome,
      'POST /invitations/function': outcome,
    });
  },
);

test.each([
  ['1', 'failed'],
  ['', 'passed'],
])('a task whose only write stands in a WITH is an entry (BUG=%s)', async (bug, outcome) => {
  const { said, endpoints } = await (await theatre(['chairs'], bug)).run('races');

  expect(endpoints, said).toEqual({ 'task theatre.add_chairs': outcome });
});
