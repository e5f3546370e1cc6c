import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { describe, expect, test, vi } from 'vitest';
import { expectLine, prepared, runCounter, withStores } from './counter.ts';

vi.setConfig({ testTimeout: 600_000, hookTimeout: 600_000 });

describe('a server in Node.js that swallows its errors', withStores, () => {
  const folder = prepared('node', 'npm install --ignore-scripts --legacy-peer-deps --no-audit --loglevel=error');
  const counter = (client: string, node = 'node') => ({
    directory: folder(),
    start: `${node} server.js ./clients/${client}`,
  });

  test.each([
    ['pg', 'in a queue, after an error of its own', 'postgres'],
    ['knex', 'in a transaction', 'postgres'],
    ['sequelize', 'through a model', 'postgres'],
    ['typeorm', 'through a patch', 'postgres'],
    ['mysql2', 'as a prepared statement', 'mysql'],
    ['ioredis', 'in a pipeline', 'redis'],
    ['redis', 'in a pipeline', 'redis'],
    ['mongodb', 'that the driver retries', 'mongodb'],
    ['mongoose', 'after a hook', 'mongodb'],
  ])('has the line of a write of %s %s', async (client, _, db) => {
    await expectLine({ ...counter(client), services: { db } });
  });

  test('has the line of a COMMIT', async () => {
    await expectLine(counter('commit'), 'calls/add');
  });

  test('has the line in its worker', async () => {
    const before = `node -e "require('./clients/jobs').ready.then(() => process.exit())"`;
    await expectLine({ ...counter('jobs'), before, services: { worker: 'node clients/jobs.js' } }, 'calls/add');
  });

  test('has the callers of a generic layer in the terminal', async () => {
    expect(await expectLine(counter('repository'))).toMatch(/in\s+update,\s+from\s+\S*server\.js:\d+\s+in\s+handle/);
  });

  test('has its line as an installed package', async () => {
    for (const name of ['package.json', 'server.js', 'clients'])
      cpSync(join(folder(), name), join(folder(), 'node_modules/@acme/counter', name), { recursive: true });

    await expectLine({ directory: folder(), start: 'node node_modules/@acme/counter/server.js ./clients/knex' });
  });

  test('has its line in TypeScript, with tsx in its own NODE_OPTIONS', async () => {
    await expectLine({ ...counter('typed.cts'), env: { NODE_OPTIONS: '--require tsx/cjs' } });
  });

  test.each(['linked', 'inline'] as const)('has its line through a source map that is %s', async (sourcemap) => {
    const files = { entryPoints: ['clients/typed.cts'], outfile: `clients/${sourcemap}.js` };
    buildSync({ absWorkingDir: folder(), ...files, minify: true, sourcemap });

    await expectLine(counter(sourcemap));
  });

  test('has the line of a lazy query whose `await` a compiler has turned into `yield`', async () => {
    const files = { entryPoints: ['clients/knex.js'], outfile: 'clients/compiled.js' };
    buildSync({ absWorkingDir: folder(), ...files, target: 'es2016', sourcemap: true });

    expect(await expectLine(counter('compiled'))).toMatch(/knex\.js:6\b/);
  });

  test('still starts under the permission model', async () => {
    const known = (...flags: string[]) => flags.find((flag) => process.allowedNodeEnvironmentFlags.has(flag)) ?? '';
    const flags = `${known('--permission', '--experimental-permission')} ${known('--allow-net')} --allow-fs-read=${folder()}`;

    const { status, said } = await runCounter(counter('pg', `node ${flags}`));

    expect([status, said]).toEqual([1, expect.stringMatching(/update counters.*Fix\b.* of counters/s)]);
  });
});
