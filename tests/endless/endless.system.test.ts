import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';

test('each kind of endless run fails with its stack, and a thread that only waits passes', () => {
  const env = { ...process.env, BLOCKED_MS: '1000' };
  const printed = execFileSync(process.execPath, [join(import.meta.dirname, 'run-seeds.mjs')], {
    env,
    timeout: 60_000,
  });
  const loops = ['synchronousLoop', 'endlessMicrotasks', 'endlessNodeEvents', 'endlessClientEvents'];

  expect(JSON.parse(String(printed))).toEqual([
    ...loops.map((loop) => expect.stringMatching(new RegExp(`^fail terminates: .*${loop}`, 's'))),
    expect.stringMatching(/^pass/),
  ]);
}, 90_000);
