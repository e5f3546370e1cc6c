import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { adapterCompliance } from '../compliance.ts';
import { copyOf } from '../project.ts';
import { expectOnlyTheBug } from './only-the-bug.ts';
import { outside } from './outside.ts';
import { endpoint, shop } from './shop.ts';

vi.setConfig({ testTimeout: 600_000 });

const LIBRARIES = { node: 24, packages: 'libraries' } as const;

test('nock 15 answers each request of a case, and the driver behind it is led to the store', async () => {
  const { received, variables } = await outside();
  const project = await shop('node --test libraries/nock.spec.mjs', {
    ...LIBRARIES,
    variables: { BANK_PORT: variables.OUTSIDE_PORT },
  });

  const ran = await copyOf(project).run('races');

  expectOnlyTheBug(ran);
  expect(received).toEqual([]);
  expect(ran.leftOut).toContain('(nock)');
});

test('a call that nock 15 lets through is refused in cases', async () => {
  const { received, variables } = await outside();
  const project = await shop('node --test libraries/unmocked.spec.mjs', {
    ...LIBRARIES,
    variables: { BANK_PORT: variables.OUTSIDE_PORT },
  });

  const { said, endpoints } = await copyOf(project).run('races');

  expect(endpoints, said).toEqual({ [endpoint('unmocked')]: 'refused' });
  expect(received).toEqual(['/unmocked']);
});

test('postgres.js ends after cases that have cut its connections', async () => {
  const project = await shop('node --test libraries/postgres.spec.mjs', LIBRARIES);

  const { failedInWorkers, said, status } = await copyOf(project).run();

  expect({ status, failedInWorkers }, said).toEqual({ status: 0, failedInWorkers: [] });
});

adapterCompliance('a replica set of mongodb-memory-server, Mongoose 9', () =>
  shop('node --test compliance/cards.spec.js', {
    ...LIBRARIES,
    stores: 'mongodb',
    variables: {
      STORE: 'memory-server',
      MONGOMS_SYSTEM_BINARY: execFileSync('which', ['mongod'], { encoding: 'utf8' }).trim(),
      MONGOMS_SYSTEM_BINARY_VERSION_CHECK: 'false',
      MONGOMS_RUNTIME_DOWNLOAD: 'false',
    },
  }),
);

test('Prisma 7 with its adapter for pg: the bug fails, and its twin has no finding', async () => {
  const project = await shop('vitest libraries/prisma.spec.mjs', LIBRARIES);
  const { cwd, run } = copyOf(project);
  // Prisma would otherwise download an engine that the client does not need, and look for updates.
  const offline = { PRISMA_SCHEMA_ENGINE_BINARY: '/bin/false', CHECKPOINT_DISABLE: '1' };
  const env = { ...process.env, ...project.variables, ...offline };
  execFileSync(join(cwd, 'node_modules/.bin/prisma'), ['generate'], {
    cwd: join(cwd, 'libraries'),
    env,
    stdio: 'pipe',
  });

  const ran = await run();

  expectOnlyTheBug(ran);
  expect(ran.failures[0]!.fix?.changes[0], ran.said).toMatchObject({ kind: 'lock', library: 'prisma', table: 'Card' });
});
