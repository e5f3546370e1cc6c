import Module, { syncBuiltinESMExports } from 'node:module';
import { hookFastify } from './clients/fastify.ts';
import { hookHapi } from './clients/hapi.ts';
import { hookHttp } from './clients/http.ts';
import { hookEntries } from './entries/install.ts';
import { hookKoa } from './frameworks/koa.ts';
import { guardFiles } from './guard/files.ts';
import { guardProcesses } from './guard/processes.ts';
import { watchCommonJs } from './hooks/commonjs.ts';
import { patchModules, patchSources } from './hooks/esm.ts';
import { hookJestMocks } from './mocks/jest.ts';
import { hookRateLimits } from './mocks/limits.ts';
import { hookNock } from './mocks/nock.ts';
import { hookSinon } from './mocks/sinon.ts';
import { hookVitestMocks } from './mocks/vitest.ts';
import { followContainerPorts } from './network/containers.ts';
import { guardNetwork } from './network/install.ts';
import { catchErrors } from './pause/errors.ts';
import { hookJest } from './runners/jest.ts';
import { hookMocha, isMocha } from './runners/mocha.ts';
import { hookNodeTest, isTestFile } from './runners/node-test.ts';
import { extendTimeouts } from './runners/timeouts.ts';
import { hookVitest, isVitest } from './runners/vitest.ts';
import { hookMongodb } from './stores/mongodb.ts';
import { hookMongodbMemoryServer } from './stores/mongodb-memory-server.ts';
import { hookPgPool } from './stores/pg-pool.ts';
import { hookPostgresJs } from './stores/postgres-js.ts';
import { hookSockets } from './stores/sockets.ts';
import { guardSqlite } from './stores/sqlite.ts';
import { hookTestcontainers } from './stores/testcontainers.ts';
import { LOADER_VARIABLE } from './tool/variables.ts';
import { hookTransactions } from './transactions/install.ts';

/** @public main.ts requires it */
export function install(): void {
  if (process.env[LOADER_VARIABLE]) return;
  watchCommonJs();
  extendTimeouts();
  catchErrors();

  guardNetwork(false);
  hookSockets();
  hookMongodb();
  hookMongodbMemoryServer();
  hookPgPool();
  hookPostgresJs();
  hookTestcontainers();
  hookTransactions();

  followContainerPorts();
  guardFiles();
  guardProcesses();
  guardSqlite();

  hookHttp();
  hookFastify();
  hookHapi();
  hookKoa();
  hookEntries();

  hookRateLimits();
  hookJestMocks();
  hookVitestMocks();
  hookSinon();
  hookNock();

  hookJest();
  hookVitest();
  hookMocha();
  hookNodeTest();

  patchSources();
  syncBuiltinESMExports();
  // The first versions of Node.js 20 have no loader.
  if (isVitest || ((isMocha || isTestFile) && 'register' in Module)) patchModules();
}
