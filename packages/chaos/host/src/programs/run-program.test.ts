import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { identityOf, stateOf } from '../processes/identity.ts';
import { runProgram } from './run-program.ts';

test('a program gets its input, and both outputs come back', async () => {
  expect(await runProgram(['sh', '-c', 'cat; echo careful >&2'], { input: 'grüß' })).toEqual({
    output: 'grüß',
    errors: 'careful\n',
  });
});

test('a program inherits our variables only when it is given them', async () => {
  vi.stubEnv('A_TOKEN', 'secret');
  onTestFinished(() => void vi.unstubAllEnvs());

  expect((await runProgram(['env'])).output).not.toContain('A_TOKEN');
  expect((await runProgram(['env'], { variables: process.env })).output).toContain('A_TOKEN=secret');
});

test.each([
  [['sh', '-c', 'echo secret >&2; exit 3'], {}, { failure: { kind: 'exit', exitCode: 3 }, errors: 'secret\n' }],
  [['/nowhere/program', 'secret'], {}, { isMissing: true }],
  [['echo', 'secret\0'], {}, { failure: { kind: 'not-started' }, isMissing: false }],
  [['sleep', '600'], { withinMs: 10 }, { failure: { kind: 'timeout' } }],
  [['yes', 'secret'], { mostBytes: 100_000 }, { failure: { kind: 'overflow' } }],
])('%j fails with its cause as data, and a message without secrets', async (command, options, expected) => {
  const failed = await runProgram(command, options).catch((error) => error);

  expect(failed).toMatchObject(expected);
  expect(failed.message).not.toContain('secret');
});

test('an abort kills the children of the program too, and throws its reason', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'program-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const abort = new AbortController();
  const script = 'sleep 600 & echo $! >new; mv new pid; wait';
  const running = runProgram(['sh', '-c', script], { directory, signal: abort.signal });
  await expect.poll(() => existsSync(join(directory, 'pid'))).toBe(true);
  const sleeper = identityOf(Number(readFileSync(join(directory, 'pid'), 'utf8')))!;
  abort.abort(new Error('interrupted'));

  await expect(running).rejects.toThrow('interrupted');
  await expect.poll(() => stateOf(sleeper)).toBe('gone');
});
