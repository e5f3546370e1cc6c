import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';

const entry = fileURLToPath(new URL('../dist/main.js', import.meta.url));

/** No check is timed and the load is light, so a busy machine cannot change the verdict. */
const moduleWith = (file: string): string => `
import { at, checkers, crash, experiment, httpSystem, set } from 'qflow-chaos';
export default {
  ...httpSystem({
    nodes: 1, start: 'node store.mjs {port} ${file}', read: 'GET /{key}', write: 'PUT /{key} {value}',
    timeout: '20s', startsWithin: '60s',
  }),
  experiments: [experiment({
    name: 'nodes/crash', question: 'Do writes survive a crash?', expectation: 'All do.', cluster: { nodes: 1 },
    workload: set({ ratePerSecond: 20 }), baselineMs: 1000, harmMs: 1000, recovery: { withinMs: 60_000 },
    timeline: [at(0, crash({ nodes: { names: ['n1'] } }))], stopConditions: [], checks: [checkers.noLostElements()],
  })],
};`;

test.each([
  { file: '{data}/items', status: 0, words: '1 of 1 passed' },
  { file: '/dev/null', status: 1, words: 'acknowledged writes are gone' },
])('a real process that stores in $file is killed: $words', ({ file, status, words }) => {
  const cwd = mkdtempSync(join(tmpdir(), 'qflow-real-run-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  cpSync(new URL('../../../../examples/own-service/unsynced.mjs', import.meta.url), join(cwd, 'store.mjs'));
  writeFileSync(join(cwd, 'target.mjs'), moduleWith(file));

  const ran = spawnSync(process.execPath, [entry, 'run', 'nodes/crash', '--target', 'target.mjs', '--seed', '1'], {
    cwd,
    encoding: 'utf8',
    env: { ...process.env, XDG_STATE_HOME: join(cwd, 'state') },
  });

  expect(ran.stdout + ran.stderr).toContain(words);
  expect(ran.status).toBe(status);
});
