import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parse } from 'yaml';
import { main } from './command.ts';

async function command(line: string) {
  let text = '';
  const write = (more: string): void => {
    text += more;
  };
  const io = {
    environment: {},
    workingDirectory: '.',
    colors: false,
    out: write,
    error: write,
    columns: () => undefined,
    onSignal: () => () => undefined,
  };
  return { code: await main(line.split(' '), io), text };
}

test('the shards of a simulation share a seed, and get no account', async () => {
  const { spec } = parse((await command('job --image tool:1 --shards 4 run nodes --env simulation')).text);

  expect(spec).toMatchObject({
    completionMode: 'Indexed',
    completions: 4,
    template: { spec: { automountServiceAccountToken: false } },
  });
  expect(spec.template.spec.containers[0].args.join(' ')).toMatch(
    /^run nodes --env simulation --seed=\d+ --shard=index\/4 --print-shard$/,
  );
});

test.each([
  ['job run', '--image'],
  ['job --image a --shards 0 run', '--shards must be a number'],
  ['job --image a --schedule daily run', 'cron expression'],
  ['job --image a run --shards 2', 'belongs before "run"'],
  ['job --image a run --quik', 'unknown flag --quik'],
  ['job --image a halt', '"run" or "explore"'],
  ['halt --namespace shop', 'the current one is never assumed'],
  ['recover --context=', 'the current one is never assumed'],
  ['doctor --env kubernetes', 'needs --config'],
])('"%s" is refused', async (line, message) => {
  expect(await command(line)).toEqual({ code: 2, text: expect.stringContaining(message) });
});

test('the kill switch asks the cluster of a file whose plugin and secret are missing', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'qflow-platforms-'));
  const config = join(directory, 'chaos.json');
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(directory, { recursive: true });
  });
  const kubernetes = { context: `\${CONTEXT:-staging}`, namespace: 'shop', selector: 'a=b' };
  const target = { kubernetes, entry: 'web:80', headers: { authorization: `\${TOKEN}` } };
  writeFileSync(config, JSON.stringify({ plugins: ['./missing.mjs'], target }));
  writeFileSync(join(directory, 'kubectl'), '#!/bin/sh\necho "asked $*" >&2\nexit 1\n', { mode: 0o755 });
  vi.stubEnv('PATH', directory);

  expect((await command(`halt --config ${config}`)).text).toMatch(/asked .*staging.*namespaces\/shop/);
});
