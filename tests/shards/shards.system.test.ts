import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { agreement, fail } from '@qflow/checkers';
import { at, categoriesOf, corePlugin, crash, experiment, Registry, register, resultSchema } from '@qflow/core';
import { simulation } from '@qflow/environments';
import { qflowParts } from '@qflow/plugin';
import { qflow } from '@qflow/targets';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { main } from '../../packages/chaos/command/src/command.ts';
import type { Io } from '../../packages/chaos/runner/src/terminal/io.ts';

const sound = experiment({
  name: 'nodes/sound',
  question: 'Does it survive a crash?',
  expectation: 'It does.',
  cluster: { nodes: 4 },
  workload: register({ ratePerSecond: 25, keys: 1, timeoutMs: 300 }),
  baselineMs: 500,
  harmMs: 500,
  timeline: [at(100, crash({ nodes: { role: 'any', count: 1 } }), { lastsMs: 300 })],
  recovery: { withinMs: 3_000 },
  checks: [agreement()],
});
const failing = experiment({
  ...sound,
  name: 'more/failing',
  checks: [{ name: 'never', check: () => fail('no', []) }],
});
const plugin = { name: 'test', experiments: [sound, failing], environments: { simulation }, targets: { qflow } };

const place = mkdtempSync(join(tmpdir(), 'qflow-shards-'));
const json = (path: string) => JSON.parse(readFileSync(join(place, path), 'utf8'));
const run = 'run --env simulation';

async function ran(line: string, more: Partial<Io> = {}) {
  let output = '';
  const write = (text: string) => {
    output += text;
  };
  const environment = { XDG_STATE_HOME: join(place, 'state'), ...more.environment };
  const streams = {
    colors: false,
    out: write,
    error: write,
    columns: () => undefined,
    onSignal: () => () => undefined,
  };
  const io = { ...streams, ...more, environment, workingDirectory: place };
  const code = await main(line.split(' '), io, async () => ({
    registry: new Registry([corePlugin, qflowParts, plugin]),
    quickSet: [],
  }));
  return { code, output };
}

beforeAll(async () => {
  for (const index of [1, 2]) await ran(`${run} --seed 7 --shard ${index}/2 --out parts/${index}`);
  await ran(`${run} --seed 8 --shard 2/2 --out foreign`);
});
afterAll(() => rmSync(place, { recursive: true }));

test('four shards in one mixed log give the verdicts and the fingerprint of the unsplit range', async () => {
  const range = `${run} --seeds 1..3 --no-draw --no-shrink`;
  const lines: string[] = [];
  for (const JOB_COMPLETION_INDEX of '0123') {
    const { output } = await ran(`${range} --shard index/4 --print-shard`, { environment: { JOB_COMPLETION_INDEX } });
    lines.push(...output.split('\n').map((line) => `[pod/chaos] ${line}`));
  }
  writeFileSync(join(place, 'job.log'), lines.reverse().join('\r\n'));
  await ran(`${range} --out range`);

  expect((await ran('merge job.log --out merged-range')).code).toBe(1);
  const whole = json('range/seeds.json');
  expect(whole.verdicts).toEqual({ pass: 3, fail: 3 });
  expect(json('merged-range/seeds.json')).toEqual({
    ...whole,
    virtualMs: expect.closeTo(whole.virtualMs),
    notPassed: [{ ...whole.notPassed[0], file: expect.any(String) }],
  });
});

test('shards of experiments give the summary and the fingerprints of the unsplit run', async () => {
  await ran(`${run} --seed 7 --out whole`);
  const { code } = await ran('merge parts --out merged');

  const [merged, whole] = ['merged', 'whole'].map((name) => {
    const result = resultSchema.parse(json(`${name}/result.json`));
    return [result.summary, categoriesOf(result).map(({ details }) => details.map(({ fingerprint }) => fingerprint))];
  });
  expect(code).toBe(1);
  expect(merged).toEqual(whole);
});

test('a missing shard is named in every report, and is no pass', async () => {
  const { code, output } = await ran('merge parts/1 nowhere --out half --report junit,html');

  expect(code).toBe(3);
  expect(json('half/result.json').summary).toMatchObject({ passed: 1, inconclusive: 1 });
  const reports = ['junit.xml', 'report.html'].map((name) => readFileSync(join(place, 'half', name), 'utf8'));
  for (const text of [output, ...reports]) expect(text).toContain('shard 2/2 is missing');
});

test('a range with a missing or an interrupted shard is no pass', async () => {
  const range = `${run} nodes --seeds 1..2 --no-draw`;
  const onSignal: Io['onSignal'] = (heard) => {
    queueMicrotask(() => heard('SIGTERM'));
    return () => undefined;
  };
  expect((await ran(`${range} --shard 1/2 --out cut/1`)).code).toBe(0);
  expect(await ran('merge cut')).toEqual({ code: 3, output: expect.stringContaining('shard 2/2 is missing') });

  await ran(`${range} --shard 2/2 --out cut/2`, { onSignal });
  expect(await ran('merge cut')).toEqual({ code: 3, output: expect.stringContaining('shard 2/2 was cut short') });
});

test('shards of a search try different scenarios, which replay from the merged directory', async () => {
  for (const index of [1, 2]) {
    await ran(`explore more --for 1ms --seed 1 --no-corpus --no-shrink --shard ${index}/2 --out search/${index}`);
  }
  expect(json('search/1/seeds.json').fingerprint).not.toBe(json('search/2/seeds.json').fingerprint);
  await ran('merge search --out found');
  rmSync(join(place, 'search'), { recursive: true });

  const [{ replay }] = json('found/seeds.json').notPassed;
  expect((await ran(replay.replace('qflow-chaos ', ''))).code).toBe(1);
});

test.each([
  ['merge parts parts/2', 'shard 2/2 is there twice'],
  ['merge parts/1 foreign', 'they differ in seed'],
  ['merge nowhere', 'found no shard in nowhere'],
  ['merge parts/1/result.json', 'is no shard.json'],
  ['merge parts --out parts/1', 'holds one of the shards'],
  [`${run} --shard 1/2`, 'need the same seed'],
  [`${run} --seed 1 --shard 0/2`, 'allowed is I/N'],
  [`${run} --seed 1 --shard 3/2`, 'allowed is I/N'],
  [`${run} --seed 1 --shard index/2`, 'needs JOB_COMPLETION_INDEX'],
  [`${run} --seed 1 --shard 1/3`, 'more shards (3) than there are experiments (2)'],
  [`${run} --seeds 1..2 --shard 1/5`, 'more shards (5) than there are runs (4)'],
])('%s is refused', async (line, why) => {
  expect(await ran(line)).toEqual({ code: 2, output: expect.stringContaining(why) });
});
