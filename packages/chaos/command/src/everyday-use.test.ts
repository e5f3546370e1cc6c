import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { main } from './command.ts';

vi.setConfig({ testTimeout: 120_000 });

const place = mkdtempSync(join(tmpdir(), 'everyday-'));
const target = { nodes: 1, start: 'node store.js {port}', read: 'GET /{key}', write: 'PUT /{key} {value}' };
writeFileSync(join(place, 'chaos.yaml'), JSON.stringify({ target }));
afterAll(() => rmSync(place, { recursive: true, force: true }));

async function ran(line: string, columns?: number) {
  const said = { out: '', error: '', both: '' };
  const to = (stream: 'out' | 'error') => (text: string) => {
    said[stream] += text;
    said.both += text;
  };
  const exitCode = await main(line.split(' '), {
    environment: { PATH: process.env.PATH, XDG_STATE_HOME: join(place, 'state'), BROWSER: join(place, 'no-browser') },
    workingDirectory: place,
    colors: false,
    columns: () => columns,
    out: to('out'),
    error: to('error'),
    onSignal: () => () => undefined,
  });
  return { exitCode, ...said };
}

test('a configuration among the names counts as --config, and names a system without a name', async () => {
  const named = await ran('run chaos.yaml nodes --dry-run --seed 1');

  expect(named).toEqual(await ran('run nodes --config chaos.yaml --dry-run --seed 1'));
  expect(named.out).toContain('with chaos.yaml on processes');
  expect(await ran('run chaos.yaml ./chaos.yaml')).toMatchObject({ exitCode: 2 });
});

test('a run that leaves chaos.yaml aside says so first and last', async () => {
  const lines = (await ran('run nodes/leader-failure --dry-run')).both.trim().split('\n');

  for (const line of [lines[0], lines.at(-1)]) expect(line).toContain('does not use chaos.yaml');
});

test('list and a dry run print JSON', async () => {
  const name = 'nodes/leader-failure';

  expect(JSON.parse((await ran('list --json')).out)).toContainEqual({ name, question: expect.any(String) });
  expect(JSON.parse((await ran(`run ${name} --env simulation --dry-run --json`)).out)).toMatchObject({
    experiments: [{ name, notRunnable: null }],
  });
});

test('a run prints its result as JSON, and report finds its page', async () => {
  expect(await ran('report')).toMatchObject({ exitCode: 2, error: expect.stringContaining('no run was kept') });
  const { out } = await ran('run nodes/single-failure --env simulation --seed 1 --json');

  expect(JSON.parse(out)).toMatchObject({ exitCode: 0, summary: { passed: 1 } });
  expect(await ran('report')).toMatchObject({ out: expect.stringMatching(/report\.html\n$/), error: '' });
  expect((await ran('report', 80)).error).toContain('no-browser cannot be started');
});

test('the groups of commands stand in one block of the help, as scripts expect it', async () => {
  const [block = ''] = /^Commands:\n(.+\n)+/m.exec((await ran('--help')).out) ?? [];

  expect(block).toMatch(/^Commands:\n Find bugs from your tests:\n {2}test /);
  expect(block).toMatch(/^ {2}help /m);
});

test('bash completes commands and their flags', async () => {
  const { out } = await ran('completion bash');
  const completed = (...words: string[]) =>
    execFileSync('bash', ['-s', 'qflow-chaos', ...words], {
      input: `${out}COMP_WORDS=("$@"); COMP_CWORD=${words.length}; _qflow_chaos; printf %s "\${COMPREPLY[*]}"`,
      encoding: 'utf8',
    });

  expect([completed('doc'), completed('run', '--conf')]).toEqual(['doctor', '--config']);
  expect(await ran('completion fish')).toMatchObject({ exitCode: 2 });
});
