import { spawnSync } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { root } from '../workspaces.ts';

let cwd: string;
beforeEach(() => {
  cwd = realpathSync(mkdtempSync(join(tmpdir(), 'qflow-count-')));
});
afterEach(() => rmSync(cwd, { recursive: true }));

const node = (program: string, ...words: string[]) =>
  spawnSync(process.execPath, [join(root, program), ...words], { cwd, encoding: 'utf8' });

function countVerdicts(verdicts: Record<string, string>, ...words: string[]) {
  const details = Object.entries(verdicts).map(([id, verdict]) => ({ id, verdict, reason: `of ${id}`, seed: 7 }));
  writeFileSync(join(cwd, 'result.json'), JSON.stringify({ nodeFailure: { details } }));
  return node('.ci/count.cjs', 'result.json', ...words);
}

test('passed experiments make CI green', () => {
  expect(countVerdicts({ a: 'pass' })).toMatchObject({ status: 0, stdout: '1 passed, 0 failed\n' });
});

test.each(['fail', 'inconclusive', 'not-runnable'])('the verdict %s fails CI, with seed and reason', (verdict) => {
  expect(countVerdicts({ a: 'pass', b: verdict })).toMatchObject({
    status: 1,
    stdout: `failed: result.json: b, seed 7\n    ${verdict}: of b\n1 passed, 1 failed\n`,
  });
});

test('an empty report, a missing report and a failed step each count as a failure', () => {
  expect(countVerdicts({}, 'missing.json', '--failed=npm run check').stdout).toMatch(/\n0 passed, 3 failed\n$/);
});

test('the ten slowest files stand before the count', () => {
  const testResults = Array.from({ length: 12 }, (_, seconds) => ({
    name: join(cwd, `${seconds}.test.ts`),
    startTime: 500,
    endTime: 500 + seconds * 1_000,
    assertionResults: [{ status: 'passed' }],
  }));
  writeFileSync(join(cwd, 'report.json'), JSON.stringify({ testResults }));

  expect(node('.ci/count.cjs', 'report.json').stdout).toMatch(
    /:\n +11 s +11.test.ts\n(.*\n){8} +2 s +2.test.ts\n12 passed, 0 failed\n$/,
  );
});

test('a skip names its reason on a laptop, and fails CI unless it is expected', () => {
  const path = (file: string): string => JSON.stringify(join(root, 'tests/support', file));
  writeFileSync(
    join(cwd, 'vitest.config.mjs'),
    `import { SkipReporter } from ${path('skip-reporter.ts')};
    export default { test: { globals: true, reporters: [new SkipReporter(), 'json'], outputFile: 'report.json' } };`,
  );
  writeFileSync(
    join(cwd, 'some.test.mjs'),
    `import { needs } from ${path('needs.ts')};
    test('runs', needs(true, 'nothing'), () => {});
    describe('suite', needs(false, 'etcd'), () => test('inner', () => {}));
    test('priority', needs(false, 'a nice value below 9'), () => {});
    test.skip('silent', () => {});`,
  );

  const laptop = node('node_modules/vitest/vitest.mjs', 'run');
  const ci = node('.ci/count.cjs', 'report.json');

  expect(laptop).toMatchObject({ status: 0, stdout: expect.stringContaining('1 skipped: needs etcd') });
  expect(ci.stdout).toContain('failed: some.test.mjs: suite inner\n    unexpected skip: needs etcd');
  expect(ci).toMatchObject({ status: 1, stdout: expect.stringMatching(/\n1 passed, 2 failed\n$/) });
});
