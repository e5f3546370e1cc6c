import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { needs } from '../../support/needs.ts';
import { runLateWork } from './late-work.ts';

const options = { ...needs(existsSync('/usr/lib/postgresql'), 'PostgreSQL'), timeout: 300_000 };

test('a queue that a hook flushes sends only the receipt of the test', options, async () => {
  const { said, status, tests, received, leftOut } = await runLateWork('hook', 'node --test', { packages: 'quick' });

  expect({ status, tests }, said).toEqual({ status: 0, tests: { passed: 2, failed: [], runs: 1 } });
  expect(received).toEqual(['/receipt']);
  expect(leftOut).toMatch(/the connection to localhost:\d+ in workers/);
});
