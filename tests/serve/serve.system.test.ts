import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { openSite, until } from '../../bench/src/serve/site.ts';

test('a killed server leaves no fault and no lock, while a living one keeps its folder', async () => {
  const site = await openSite();
  onTestFinished(site.close);
  const server = await site.serve();
  const run = await server.post('runs', { experiments: ['notes/long-pause'] });
  await expect(site.serve()).rejects.toThrow(`another server (process ${server.child.pid}`);
  await until(site.hasFault);

  server.child.kill('SIGKILL');
  await until(() => !site.hasFault());
  const restarted = await site.serve();

  expect(await restarted.get('runs')).toMatchObject({ runs: [{ id: run.id, verdict: 'aborted', exitCode: 143 }] });
  expect(existsSync(join(site.folder, 'results', run.id, 'notes/long-pause/history.jsonl.gz'))).toBe(true);
  restarted.child.kill('SIGTERM');
  expect(await restarted.exited).toBe(0);
});
