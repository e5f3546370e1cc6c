import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../workspaces.ts';
import { causesOf, project, withPostgres } from './run.ts';

const example = join(root, 'examples/traffic/chaos.yaml');
/** The example's test sends it. */
const TOKEN = 'Zq81mmTr7kLw';

test('recorded traffic overdraws a card, its twin passes, and no file has its token', {
  ...withPostgres,
  timeout: 300_000,
}, async () => {
  const { run, cwd } = project(example);
  const [bug, twin] = await Promise.all([
    run('races', '--report', 'html,markdown,junit,sarif'),
    project(example, { FIXED: '1' }).run(),
  ]);

  expect(bug, bug.said).toMatchObject({
    status: 1,
    endpoints: { 'POST /cards': 'passed', 'POST /cards/*/spend': 'failed' },
  });
  expect(causesOf(bug.details)).toEqual(['both-accepted: cards']);
  expect(bug.said).toMatch(/^Found: .*^\[2\/2\].*"token":"\*\*\*"/ms);
  expect(bug.said).not.toContain(TOKEN);
  expect(spawnSync('grep', ['-rl', TOKEN, cwd], { encoding: 'utf8' })).toMatchObject({ status: 1, stdout: '' });
  expect(twin, twin.said).toMatchObject({
    status: 0,
    endpoints: { 'POST /cards': 'passed', 'POST /cards/*/spend': 'passed' },
  });
});
