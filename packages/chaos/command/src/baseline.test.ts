import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fail, inconclusive, pass } from '@qflow/checkers';
import { at, crash, experiment, register, seconds } from '@qflow/core';
import { CALLER, catalogues, overridden } from '@qflow/runner';
import type { RunFlags } from '@qflow/runner/terminal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { merge } from './commands/merge.ts';
import { run } from './commands/run.ts';
import { quietIo } from './library/quiet-io.ts';
import { ChaosTestSuite } from './library/suite.ts';

vi.setConfig({ testTimeout: 120_000 });

function lostUpdate(id: string, ...columns: string[]) {
  const piece = { endpoint: 'pay', trigger: 'race', kind: 'wrong column', table: 'bills' };
  const damage = columns.map((name) => ({ ...piece, columns: [name] }));
  const rest = { consequence: 'data', cases: [], lanes: [], steps: [], differences: [] };
  return fail('lost', [{ type: 'finding', id: `c0-0000000${id}`, damage, ...rest }]);
}

function serverError(table: string) {
  const damage = [{ endpoint: 'pay', trigger: 'race', kind: 'server error', table }];
  const rest = { consequence: 'crash', cases: [], lanes: [], steps: [], differences: [] };
  return fail('500', [{ type: 'finding', id: 'clean-responses-0000000e', damage, ...rest }]);
}

const verdicts = {
  a: lostUpdate('a', 'count'),
  A: lostUpdate('a', 'cents', 'count'),
  b: lostUpdate('b', 'count'),
  v: lostUpdate('a', 'count', 'views'),
  e: serverError('members'),
  E: serverError('bills'),
  x: fail('the row holds 4711', []),
  '?': inconclusive('no evidence'),
  '.': pass(),
  '-': pass(),
};

/** `{ a: 'x.' }`: in own/a the check c0 fails, and c1 passes. With `-` a check passes, and some of its cases are left out. */
const experimentsOf = (scripts: Readonly<Record<string, string>>) =>
  Object.entries(scripts).map(([name, script]) =>
    experiment({
      name: `own/${name}`,
      question: 'Is it?',
      expectation: 'It is.',
      cluster: { nodes: 4 },
      workload: register({ ratePerSecond: 10 }),
      timeline: [at(seconds(0.1), crash({ nodes: 'leader' }), { lastsMs: seconds(0.1) })],
      recovery: { withinMs: seconds(10) },
      ...(script.includes('-') && {
        leftOut: [{ what: 'some cases', why: 'no time', check: `c${script.indexOf('-')}` }],
      }),
      checks: [...script].map((sign, place) => ({ name: `c${place}`, check: () => verdicts[sign as 'x'] })),
    }),
  );

function project() {
  const folder = mkdtempSync(join(tmpdir(), 'baseline-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const said: string[] = [];
  const io = { ...quietIo(said), out: (text: string) => void said.push(text), workingDirectory: folder };
  const baseline = join(folder, 'known.yaml');
  const known = catalogues();
  return {
    io,
    baseline,
    said: () => said.splice(0).join(''),
    read: (name = 'known.yaml') => readFileSync(join(folder, name), 'utf8'),
    write: (text: string, name = 'known.yaml') => writeFileSync(join(folder, name), text),
    ran: (scripts: Readonly<Record<string, string>>, flags: RunFlags = { baseline }) =>
      run(['own'], { env: 'simulation', seed: '1', out: 'out', ...flags }, io, {
        ...known,
        registry: overridden(known.registry, { name: CALLER, experiments: experimentsOf(scripts) }),
      }),
  };
}

const update = { baseline: 'known.yaml', updateBaseline: true } as const;

test('only a finding that the baseline file lacks fails, and neither that file nor SARIF holds a value', async () => {
  const { ran, read, baseline, io } = project();

  expect(await ran({ a: 'x.' }, update)).toBe(0);
  expect(await ran({ a: 'x.' }, { baseline, seed: '2' })).toBe(0);
  expect(await ran({ a: 'xx' }, { baseline, report: 'sarif' })).toBe(1);
  expect(JSON.parse(read('out/result.json')).findings).toMatchObject([
    { check: 'c1', status: 'new' },
    { check: 'c0', status: 'accepted' },
  ]);
  expect(read() + read('out/report.sarif')).not.toContain('holds 4711');

  const options = { environment: 'simulation', seed: 1, out: join(io.workingDirectory, 'out'), baseline };
  expect(await new ChaosTestSuite({ ...options, experiments: experimentsOf({ a: 'x' }) }).run()).toMatchObject({
    exitCode: 0,
  });
});

test('a finding does not count as fixed while cases of its check are left out', async () => {
  const { ran, read } = project();
  await ran({ a: 'xx' }, update);
  await ran({ a: '.-' }, update);

  expect(read().match(/finding: c\d/g)).toEqual(['finding: c1']);
});

test('an update keeps reasons, dates and comments, and removes only the entries that it has shown to be fixed', async () => {
  const { ran, read, write, said } = project();
  await ran({ a: 'xx', b: 'x', c: 'x' }, update);
  write(read().replaceAll(']\n', ']\n    why: harmless # says Ann\n    until: 2999-01-01\n'));

  expect(await ran({ a: 'x.', b: '?' }, update)).toBe(3);
  expect(said()).toMatch(/entry of known.yaml for c1-\w+ .* is fixed.*0 added, 3 kept, 1 removed/s);
  expect(read().match(/why: harmless # says Ann\n +until: 2999-01-01/g)).toHaveLength(3);

  write(read().replaceAll('2999', '2020'));
  expect(await ran({ a: 'x' })).toBe(1);
});

test('"accept" takes one finding, and a wide entry lists all that it hides', async () => {
  const { ran, write, said } = project();
  const flags = { config: 'chaos.yaml' };
  write('accept: [{ check: c0, why: known }]', flags.config);

  expect(await ran({ a: 'x', b: 'x' }, flags)).toBe(0);
  const ids = said().match(/c0-\w{8}/g)!;
  expect(ids).toHaveLength(2);

  write(`accept: [{ finding: ${ids[0]}, why: known }]`, flags.config);
  await ran({ a: 'x', b: 'x' }, flags);
  expect(said()).toContain('1 of 2 passed');
});

test('merge writes and obeys a baseline file, which makes no pass of an open question', async () => {
  const { ran, io, baseline, said } = project();
  for (const shard of ['1', '2']) await ran({ a: 'x', b: 'x?' }, { shard: `${shard}/2`, out: shard });

  expect(await merge(['1', '2'], update, io)).toBe(3);
  said();
  expect(await merge(['1', '2'], { baseline }, io)).toBe(3);
  expect(said()).toContain('1 of 2 passed, 1 inconclusive');
});

test('an entry accepts its damage under any id, and no other damage under its own', async () => {
  const { ran, read, said } = project();
  await ran({ a: 'a' }, update);
  const written = read();

  expect([await ran({ a: 'b' }), await ran({ a: 'b' }, update), read()]).toEqual([0, 0, written]);
  expect(said()).not.toContain('fixed');
  expect(await ran({ a: 'A' })).toBe(1);
  expect(said()).toContain('The baseline file lacks: wrong column in bills (cents) after a race at pay.');
});

test('an update drops the damage that is gone, unless an experiment of its entry has not run', async () => {
  const { ran } = project();
  await ran({ a: 'a', b: 'A' }, update);

  await ran({ a: 'a' }, update);
  expect(await ran({ b: 'A' })).toBe(0);
  await ran({ a: 'a', b: 'a' }, update);
  expect(await ran({ b: 'A' })).toBe(1);
});

test('an expired entry fails its finding, although another has the same damage', async () => {
  const { ran, read, write } = project();
  await ran({ a: 'a', b: 'b' }, update);
  write(`${read()}    until: 2020-01-01\n`);

  expect([await ran({ a: 'a' }), await ran({ b: 'b' })]).toEqual([0, 1]);
});

test('an entry without damage accepts by its id, until an update gives it damage', async () => {
  const { ran, read, write } = project();
  write('findings:\n  # Ann knows\n  - finding: c0-0000000a\n    experiments: [own/a]\n    why: small\n');

  expect([await ran({ a: 'A' }), await ran({ a: 'a' }, update), await ran({ a: 'A' })]).toEqual([0, 0, 1]);
  expect(read()).toMatch(/# Ann knows\n +- finding: c0-0000000a\n.*why: small/s);
});

test('further damage fails under the file of an earlier release, and one line explains that', async () => {
  const { ran, read, write, said } = project();
  await ran({ a: 'a' }, update);
  expect(await ran({ a: 'v' })).toBe(1);
  expect(said()).not.toContain('earlier release');
  write(read().replace('revision: 5', 'revision: 4'));

  expect([await ran({ a: 'a' }), await ran({ a: 'v' })]).toEqual([0, 1]);
  expect(said().match(/is from an earlier release, which tested less/g)).toHaveLength(1);
});

const warned = (id: string, experiment: string, more = '') => `
  - finding: ${id}
    experiments: [${experiment}]${more}
    damage: [{ endpoint: pay, trigger: race, kind: server error, warning: true }]`;

test('damage that an earlier release stored as a warning accepts its error, under any id', async () => {
  const { ran, read, write } = project();
  write(`revision: 4\nfindings:${warned('new-cases-00000001', 'own/a', '\n    why: rare')}\n`);

  expect([await ran({ a: 'e' }), await ran({ a: 'e' }, update)]).toEqual([0, 0]);
  expect(read()).toMatch(/^revision: 5\nfindings:\n +- finding: clean-responses-0000000e\n.*why: rare/s);
  expect(read()).not.toMatch(/new-cases|warning/);
  expect([await ran({ a: 'e' }), await ran({ a: 'E' })]).toEqual([0, 1]);
});

test('an entry of an earlier release still accepts its error after an update that has not run it', async () => {
  const { ran, write } = project();
  write(`findings:${warned('clean-responses-00000001', 'own/b')}\n`);

  expect([await ran({ a: '.' }, update), await ran({ b: 'e' })]).toEqual([0, 0]);
});

test('an unmatched entry of an earlier release is not called fixed, and an update keeps it for its reason', async () => {
  const { ran, read, write, said } = project();
  const entries = [warned('c0-00000001', 'own/a'), warned('c0-00000002', 'own/a', '\n    why: rare')];
  write(`findings:${entries.join('')}\n`);

  expect([await ran({ a: '.' }), await ran({ a: '.' }, update)]).toEqual([0, 0]);
  expect(said()).not.toContain('is fixed');
  expect(read().match(/c0-\d+/g)).toEqual(['c0-00000002']);
});

test.each([
  ['an emptied list', 'findings:\nuntested:\n  - endpoint: POST /a\n', /endpoint: POST \/a/],
  [
    'an alias',
    'findings:\n  - { finding: c1-0000000b, why: &w later }\n  - { finding: c1-0000000a, why: *w }',
    /why: later.*why: later/s,
  ],
  ['a number as a reason', 'findings:\n  - finding: c1-0000000a\n    why: 01234\n', /why: "?01234/],
  ['the line ends of Windows', 'findings: []\r\n', /^([^\n]*\r\n)+$/],
])('a file with %s is read and updated', async (_, text, kept) => {
  const { ran, read, write } = project();
  write(text);

  expect([await ran({ a: 'a' }, update), await ran({ a: 'a' })]).toEqual([0, 0]);
  expect(read()).toMatch(kept);
});

test.each([
  ['findings:\n  - finding: c0-0123abcd\n<<<<<<< HEAD\n', /^known.yaml:3:1: the file has a merge conflict.*$/],
  ['findings:\n  - finding: nonsense\n', /^known.yaml:2:14: findings.0.finding: must be the id/],
  ['findings:\n  - { finding: c0-0123abcd, untill: 1 }', /^known.yaml:2:\d+: .*did you mean "until"/],
  ['findings:\n  - finding: c0-0123abcd\n  - finding: c0-0123abcd', /^known.yaml:3:5: c0-0123abcd stands twice/],
  ['target: redis', /^known.yaml:1:1: a baseline file must have a list/],
])('the damaged file %j gets one line with its place, and is not overwritten', async (text, line) => {
  const { ran, read, write } = project();
  write(text);

  await expect(ran({ a: 'x' }, update)).rejects.toThrow(line);
  expect(read()).toBe(text);
});
