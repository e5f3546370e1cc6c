import { spawn } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { categoriesOf, resultSchema } from '@qflow/core';
import { expect, test } from 'vitest';
import { owned, patiently, temporaryFolder } from '../production/servers.ts';
import { bundledCommand } from '../workspaces.ts';

/** Its second start never ends, so the run stays in its healing. */
const server = `const fs = require('node:fs'), values = new Map();
if (fs.existsSync(process.argv[3] + '/started')) fs.writeFileSync('restarted', ''), setInterval(() => {}, 1000);
else require('node:http').createServer(async (request, response) => {
  fs.writeFileSync(process.argv[3] + '/started', '');
  if (request.method === 'PUT') values.set(request.url, await require('node:stream/consumers').text(request));
  response.writeHead(values.has(request.url) ? 200 : 404).end(values.get(request.url));
}).listen(process.argv[2], '127.0.0.1');`;

test('a run that gets no processor time until its watchdog takes over ends, and writes that as its result', async () => {
  const cwd = temporaryFolder();
  const target = {
    start: 'node server.cjs {port} {data}',
    read: 'GET /{key}',
    write: 'PUT /{key} {value}',
    startsWithin: '10m',
    // With a stated rate, a starved experiment gets no repeat at a lower one.
    rate: 20,
  };
  const experiments = [{ name: 'own/killed', timeline: [{ fault: 'crash' }], checks: ['linearizable'] }];
  writeFileSync(join(cwd, 'server.cjs'), server);
  writeFileSync(join(cwd, 'chaos.json'), JSON.stringify({ target, experiments }));
  const words = [bundledCommand, 'run', '--config', 'chaos.json', '--out', 'out'];
  const run = owned(
    spawn(process.execPath, words, { cwd, env: { ...process.env, XDG_STATE_HOME: join(cwd, 'state') } }),
  );
  const textOf = (file: string): string => (existsSync(join(cwd, file)) ? readFileSync(join(cwd, file), 'utf8') : '');

  await expect.poll(() => existsSync(join(cwd, 'restarted')), patiently).toBe(true);
  process.kill(run.pid, 'SIGSTOP');
  await expect.poll(() => textOf('out/own/killed/deployment/watchdog.jsonl'), patiently).toContain('finished');
  process.kill(run.pid, 'SIGCONT');

  expect(await run.exited, run.output()).toBe(4);
  expect(
    categoriesOf(resultSchema.parse(JSON.parse(textOf('out/result.json')))).flatMap(({ details }) => details),
  ).toMatchObject([
    { verdict: 'aborted', reason: expect.stringContaining('the watchdog has undone everything'), residue: [] },
  ]);
});
