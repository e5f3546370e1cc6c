import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { modulesOf } from '../adapters/node/packages.ts';
import { causesOf, project, withPostgres } from '../calls/run.ts';
import { published } from '../workspaces.ts';

/** The example's test sends it. */
const TOKEN = 'Zq81mmTr7kLw';

test('recorded traffic overdraws a card, its twin passes, and no file has its token', {
  ...withPostgres,
  timeout: 300_000,
}, async () => {
  const copy = mkdtempSync(join(tmpdir(), 'traffic-'));
  onTestFinished(() => rmSync(copy, { recursive: true }));
  cpSync(join(published, 'examples/traffic'), copy, { recursive: true });
  symlinkSync(await modulesOf('quick'), join(copy, 'node_modules'));
  const example = join(copy, 'chaos.yaml');
  const { run, cwd } = project(example);

  const bug = await run('races', '--report', 'html,markdown,junit,sarif');
  const twin = await project(example, { FIXED: '1' }).run();

  expect(bug, bug.said).toMatchObject({
    status: 1,
    endpoints: { 'POST /cards': 'passed', 'POST /cards/*/spend': 'failed' },
  });
  expect(causesOf(bug.details)).toEqual(['both-accepted: cards']);
  expect(bug.said).toMatch(/^Wrong data .*^Failed: 1 wrong data · 2 of 2 endpoints tested/ms);
  expect(bug.said).not.toContain(TOKEN);
  expect(spawnSync('grep', ['-rl', TOKEN, cwd], { encoding: 'utf8' })).toMatchObject({ status: 1, stdout: '' });
  expect(twin, twin.said).toMatchObject({
    status: 0,
    endpoints: { 'POST /cards': 'passed', 'POST /cards/*/spend': 'passed' },
  });
});
