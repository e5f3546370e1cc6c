import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { root } from '../workspaces.ts';
import { shop, workspace } from './workspace.ts';

test('a held call ends when the tool is killed, and nothing is left', async () => {
  const { path, read, write, env, inventory } = workspace('shop');
  const before = inventory();
  write('server.mjs', read('server.mjs').replace('2_000', '600_000'));
  // Otherwise no port is published, and the request would end with the tool's tunnel.
  const target = { ...shop, allowOutsideCalls: true };
  const words = [join(root, 'tests/compose/hold-call.mjs'), JSON.stringify(target)];
  const tool = spawn(process.execPath, words, { cwd: path('.'), env, stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
  onTestFinished(() => void tool.kill('SIGKILL'));
  const [url] = await once(tool, 'message');
  const response = fetch(`${url}/notes`, { method: 'POST', body: 'held' });
  await once(tool, 'message');
  tool.kill('SIGKILL');

  // The application itself responds, so the call has ended before the watchdog removed the project.
  expect((await response).status).toBe(500);
  await vi.waitFor(() => expect(inventory()).toEqual(before), { timeout: 90_000, interval: 1_000 });
}, 300_000);
