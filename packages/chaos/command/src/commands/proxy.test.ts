import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EndingSignal, Io } from '@qflow/runner/terminal';
import { expect, test } from 'vitest';
import { main } from '../command.ts';

function terminal(): Io & { readonly said: () => string; signal(): void } {
  let said = '';
  let heard: ((signal: EndingSignal) => void) | null = null;
  return {
    environment: {},
    workingDirectory: '/',
    colors: false,
    out: (text) => {
      said += text;
    },
    error: (text) => {
      said += text;
    },
    columns: () => undefined,
    onSignal(listener) {
      heard = listener;
      return () => {
        heard = null;
      };
    },
    said: () => said,
    signal: () => heard?.('SIGINT'),
  };
}

test('serves until it is told to end, and then is gone', async () => {
  const io = terminal();
  const running = main(['proxy', '--port', '0'], io);
  await expect.poll(io.said, { timeout: 50_000 }).toContain('http://127.0.0.1:');
  const [base] = /http:\S+\d/.exec(io.said())!;
  const version = await (await fetch(`${base}/version`, { headers: { 'user-agent': 'test' } })).json();
  expect(version).toEqual({ version: '2.12.0' });

  io.signal();
  expect(await running).toBe(0);
  await expect(fetch(`${base}/version`)).rejects.toThrow();
});

test('a port that is taken is misuse, in one line that says what to do', async () => {
  const first = terminal();
  const running = main(['proxy', '--port', '0'], first);
  await expect.poll(first.said, { timeout: 50_000 }).toContain('http://127.0.0.1:');
  const [port] = /\d+(?=;)/.exec(first.said())!;
  const io = terminal();

  expect(await main(['proxy', '--port', port], io)).toBe(2);
  expect(io.said()).toBe(
    `qflow-chaos: port ${port} is taken; give another one with --port, or 0 for any that is free\n`,
  );
  first.signal();
  await running;
});

test.each([['-1'], ['65536'], ['x']])('--port %s is misuse', async (port) => {
  const io = terminal();
  expect(await main(['proxy', `--port=${port}`], io)).toBe(2);
  expect(io.said()).toContain('--port takes a whole number up to 65535');
});

test('reads a file of proxies, and flags with one dash as Toxiproxy has them', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'proxies-'));
  writeFileSync(join(directory, 'proxies.json'), '[{"name": "web", "listen": "[::1]:0", "upstream": "localhost:80"}]');
  const io = { ...terminal(), workingDirectory: directory };
  const running = main(['proxy', '-port=0', '-config', 'proxies.json', '-proxy-metrics'], io);
  await expect.poll(io.said, { timeout: 50_000 }).toContain('http://127.0.0.1:');
  const [base] = /http:\S+\d/.exec(io.said())!;
  const metrics = await (await fetch(`${base}/metrics`, { headers: { 'user-agent': 'test' } })).text();
  expect(metrics).toContain('proxy="web",upstream="localhost:80"} 0');

  io.signal();
  await running;
  rmSync(directory, { recursive: true });
});

test.each([
  ['{', 'cannot be read'],
  ['[{"name": "web"}]', 'missing required field: upstream at proxy 1'],
  ['[{"name": "web", "listen": "0.0.0.0:0", "upstream": "localhost:80"}]', '--host ADDRESS'],
])('a file with %s is misuse, in one line', async (text, error) => {
  const directory = mkdtempSync(join(tmpdir(), 'proxies-'));
  writeFileSync(join(directory, 'proxies.json'), text);
  const io = { ...terminal(), workingDirectory: directory };
  expect(await main(['proxy', '--port', '0', '--config', 'proxies.json'], io)).toBe(2);
  expect(io.said()).toMatch(/^qflow-chaos: --config .*\n$/);
  expect(io.said()).toContain(error);
  rmSync(directory, { recursive: true });
});
