import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { onPostgres } from './calls.ts';

test('a commit is held, and rows and named volumes rewind, but no open log and no bind mount', async () => {
  const { path, env, inventory } = onPostgres('cards.js', false);
  const before = inventory();
  const { stdout } = await promisify(execFile)(process.execPath, [join(import.meta.dirname, 'rewind.mjs')], {
    cwd: path('.'),
    env,
    timeout: 280_000,
  });

  expect(JSON.parse(stdout)).toEqual({
    held: { rows: [], files: [], logs: ['', ''] },
    removed: ['a'],
    rewound: [['a'], [], ['a']].map((names) => ({ rows: names, files: names, logs: ['aab', 'aab'] })),
    leftOut: ['/notes of web', '.log in the volume uploads'],
  });
  expect(inventory()).toEqual(before);
}, 300_000);
