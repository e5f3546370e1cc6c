import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { main } from '../command.ts';

const state = mkdtempSync(join(tmpdir(), 'doctor-'));
afterAll(() => rmSync(state, { recursive: true }));

async function said(...words: readonly string[]): Promise<{ code: number; out: string; error: string }> {
  let out = '';
  let error = '';
  const code = await main(words, {
    environment: { XDG_STATE_HOME: state },
    workingDirectory: '/',
    colors: false,
    out: (text) => {
      out += text;
    },
    error: (text) => {
      error += text;
    },
    columns: () => undefined,
    onSignal: () => () => undefined,
  });
  return { code, out, error };
}

test('tells of each thing that it tried, and which environments run here', async () => {
  const { code, out } = await said('doctor');

  expect(code).toBe(0);
  expect(out).toContain('yes  processes told apart (/proc)\n');
  expect(out).toMatch(/^(yes {2}|no {3})user and network namespaces/m);
  expect(out).toMatch(/^(yes {2}|no {3})the server of the preset "mysql"/m);
  expect(out).toContain('--env processes runs here.\n');
  expect(out, 'no fault needs a cgroup, so nobody is told to get one').not.toContain('cgroup');
  for (const line of out.split('\n').filter((one) => one.startsWith('no'))) {
    expect(line, 'what is missing is named, and why').toMatch(/^no {3}.+: .+/);
  }
}, 60_000);

test('says by its exit code whether the environment that is asked for runs here', async () => {
  const { code, out } = await said('doctor', '--env', 'namespaces', '--json');
  const { findings, environments } = JSON.parse(out);

  expect(findings.length).toBeGreaterThan(3);
  const { lacks } = environments.find((one: { environment: string }) => one.environment === 'namespaces');
  expect(code).toBe(lacks === null ? 0 : 3);
}, 60_000);

test('refuses an environment that there is not', async () => {
  expect(await said('doctor', '--env', 'namespace')).toEqual({
    code: 2,
    out: '',
    error:
      'qflow-chaos: "namespace" is no environment that needs anything of this machine; did you mean "namespaces"?\n',
  });
});
