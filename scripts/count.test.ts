import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';

const program = fileURLToPath(new URL('../.ci/count.cjs', import.meta.url));

/** What CI says of a run of experiments and its repetitions, each given as verdicts by name. */
function counted(runs: readonly Record<string, string>[], ...flags: string[]) {
  const root = mkdtempSync(join(tmpdir(), 'qflow-count-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  runs.forEach((verdicts, place) => {
    const directory = join(root, ...Array<string>(place).fill('again'));
    const details = Object.entries(verdicts).map(([id, verdict]) => ({ id, verdict, reason: `of ${id}`, seed: place }));
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, 'result.json'), JSON.stringify({ exitCode: 3, nodeFailure: { details } }));
  });
  return spawnSync(process.execPath, [program, ...flags, 'result.json'], { cwd: root, encoding: 'utf8' });
}

test('names each experiment that did not pass, with its seed and its reason', () => {
  const { stdout, status } = counted([{ a: 'pass', b: 'fail' }]);

  expect(stdout).toBe('failed: result.json: b, seed 0\n    fail: of b\n1 passed, 1 failed\n');
  expect(status).toBe(1);
});

test('counts the last run of each experiment, and tells of those before', () => {
  const open = 'inconclusive';
  const { stdout, status } = counted([{ a: 'pass', b: open, c: open }, { b: 'pass', c: open }, { c: 'pass' }]);

  expect(stdout.match(/^ran again: .*/gm)).toHaveLength(3);
  expect(stdout).toMatch(/\n3 passed, 0 failed\n$/);
  expect(status).toBe(0);
});

test('asks for another run of what was inconclusive, and of nothing else', () => {
  expect(counted([{ a: 'pass', b: 'inconclusive', c: 'fail' }], '--inconclusive').stdout).toBe('b\n');
});
