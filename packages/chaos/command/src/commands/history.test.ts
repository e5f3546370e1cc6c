import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { resultSchema } from '@qflow/core';
import { type RunRecord, recordOf } from '@qflow/report';
import { readHistory } from '@qflow/runner/results';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { main } from '../command.ts';

const fixture = readFileSync(new URL('../../../report/fixtures/result.json', import.meta.url), 'utf8');
const [first] = [recordOf(resultSchema.parse(JSON.parse(fixture)))];

let place: string;
beforeEach(() => {
  place = mkdtempSync(join(tmpdir(), 'qflow-history-'));
});
afterEach(() => rmSync(place, { recursive: true }));

/** What is known of a run, as it lies on the disk. */
function keep(at: number, change: Partial<RunRecord> = {}): void {
  const id = `run-${String(at).padStart(4, '0')}`;
  const startedAt = new Date(Date.UTC(2026, 0, 1) + at * 3_600_000).toISOString();
  const directory = join(place, 'results', id);
  mkdirSync(join(directory, 'history'), { recursive: true });
  writeFileSync(join(directory, `history/${id}.json`), JSON.stringify({ ...first, id, startedAt, ...change }));
}

async function ran(line: string) {
  const [out, error]: [string[], string[]] = [[], []];
  const exitCode = await main(line.split(' '), {
    environment: {},
    workingDirectory: place,
    colors: false,
    out: (text) => void out.push(text),
    error: (text) => void error.push(text),
    columns: () => undefined,
    onSignal: () => () => undefined,
  });
  return { exitCode, out: out.join(''), error: error.join('') };
}

test('lists the runs that were kept, also that of the first version, and names what is none without touching it', async () => {
  keep(2);
  keep(1);
  mkdirSync(join(place, 'results/old'));
  writeFileSync(join(place, 'results/old/result.json'), fixture);
  mkdirSync(join(place, 'results/torn/history'), { recursive: true });
  writeFileSync(join(place, 'results/torn/history/x.json'), '{"format":');
  mkdirSync(join(place, 'results/notes'));
  writeFileSync(join(place, 'results/notes/mine.txt'), 'mine');

  const { exitCode, out, error } = await ran('history');

  expect(exitCode).toBe(0);
  expect(out.split('\n').map((line) => line.split('  ')[0]?.trim())).toEqual(['run-0001', 'run-0002', first!.id, '']);
  expect(out).toContain('qflow 0.1.0 on processes');
  expect(out).toContain('1 of 5 passed  failed: nodes/multiple-failures');
  expect(error).toContain('Left alone: results/notes holds no finished run\n');
  expect(error).toContain('Left alone: results/torn/history/x.json is damaged: it is no JSON\n');
  expect(readFileSync(join(place, 'results/notes/mine.txt'), 'utf8')).toBe('mine');
});

test('only --keep deletes old runs, and never what no run wrote', async () => {
  for (const at of [1, 2, 3]) {
    keep(at);
    mkdirSync(join(place, `results/run-000${at}/nodes/leader-failure`), { recursive: true });
    writeFileSync(join(place, `results/run-000${at}/result.json`), '{}');
  }
  writeFileSync(join(place, 'results/run-0001/notes.txt'), 'mine');

  expect(await ran('history --keep 0')).toMatchObject({ exitCode: 2 });
  expect(await ran('history --keep 1')).toMatchObject({ exitCode: 0, error: '2 runs deleted, the newest 1 kept\n' });

  expect(readdirSync(join(place, 'results')).sort()).toEqual(['run-0001', 'run-0003']);
  expect(readdirSync(join(place, 'results/run-0001'))).toEqual(['notes.txt']);
  expect(existsSync(join(place, 'results/run-0003/result.json'))).toBe(true);
});

test('compares two runs by name, and says by which test', async () => {
  const { experiments } = first!;
  keep(1, { experiments: experiments.map((one) => ({ ...one, verdict: 'pass' })) });
  keep(2);

  const { out } = await ran('compare previous last');
  expect(out).toContain('worse   nodes/multiple-failures: pass → fail: linearizable: key "k1"');
  expect(out).toContain('Verdicts: sign test over 4 experiments, exact, two-sided: p = 0.13\n');
  expect(await ran('compare run-0001 run-0003')).toMatchObject({
    exitCode: 2,
    error: 'qflow-chaos: there is no run "run-0003" in results; did you mean "run-0001"?\n',
  });
  expect(await ran('compare run run-0001')).toMatchObject({ exitCode: 2, error: expect.stringContaining('2 runs') });
});

test('the trend says what got worse, with the test and its parameters', async () => {
  const verdictIn = (at: number) => (at < 12 ? ('pass' as const) : ('fail' as const));
  for (let at = 0; at < 17; at += 1) {
    keep(at, { experiments: [{ ...first!.experiments[0]!, verdict: verdictIn(at) }] });
  }

  const { out } = await ran('trend nodes');
  expect(out).toContain('nodes/leader-failure  ✓✓✓✓✓✓✓✓✓✓✓✓✗✗✗✗✗  worse: failures 0 % → 100 % (p = 0.00016)\n');
  expect(out).toContain(
    "exact one-sided rank-sum test of the last 5 runs against up to 25 before them, with Holm's correction",
  );
  expect(await ran('trend nodez')).toMatchObject({ exitCode: 2 });
});

test('the trend names an experiment that got worse, although the last run lacks it', async () => {
  const [one, other] = first!.experiments;
  for (let at = 0; at < 10; at += 1) keep(at, { experiments: [{ ...one!, verdict: at < 5 ? 'pass' : 'fail' }] });
  keep(10, { experiments: [{ ...other!, verdict: 'pass' }] });

  for (const line of ['trend', 'trend nodes/leader-failure'])
    expect((await ran(line)).out).toMatch(/nodes\/leader-failure +✓✓✓✓✓✗✗✗✗✗ {2}worse/);
});

test('trend and compare say that they leave out the MTTR of a record without definitions', async () => {
  keep(1, { definitions: undefined });
  keep(2);

  const { out } = await ran('compare previous last');
  expect(out).toContain('Left out, since the two runs define it differently: mttr\n');
  expect(out).not.toContain('MTTR: greater');
  expect(out).toContain('available: greater');
  expect((await ran('trend')).out).toContain('Left out, since they have another definition: earlier figures of mttr\n');
});

test('a record of 0.7.0 is read without the pass of its simulated attempt', () => {
  const passed = { ...first!.experiments[0]!, figures: { mttr: null, availability: null, latencyP99Harm: null } };
  keep(1, { definitions: undefined, experiments: [passed] });

  expect(readHistory(join(place, 'results')).runs[0]!.record.experiments).toMatchObject([{ verdict: 'inconclusive' }]);
});

test('a thousand runs are all there', () => {
  for (let at = 0; at < 1_000; at += 1) keep(at);
  const startMs = performance.now();
  const { runs } = readHistory(join(place, 'results'));
  console.info(`1,000 runs opened in ${Math.round(performance.now() - startMs)} ms`);

  expect(readHistory(join(place, 'results'), 60).runs).toHaveLength(60);
  expect(runs.map(({ record }) => record.id)).toEqual(
    Array.from({ length: 1_000 }, (_, at) => `run-${String(at).padStart(4, '0')}`),
  );
});
