import Module, { syncBuiltinESMExports } from 'node:module';
import { hookFastify } from './clients/fastify.ts';
import { hookHapi } from './clients/hapi.ts';
import { hookHttp } from './clients/http.ts';
import { hookKoa } from './clients/koa.ts';
import { hookEntries } from './entries/install.ts';
import { followContainerPorts } from './guard/containers.ts';
import { guardFiles } from './guard/files.ts';
import { guardProcesses } from './guard/processes.ts';
import { guardSqlite } from './guard/sqlite.ts';
import { watchCommonJs } from './hooks/commonjs.ts';
import { patchModules, patchSources } from './hooks/esm.ts';
import { hookExpressLimit } from './limits/express.ts';
import { hookFastifyLimit } from './limits/fastify.ts';
import { hookNestLimit } from './limits/nest.ts';
import { hookJestMocks } from './mocks/jest.ts';
import { hookNock } from './mocks/nock.ts';
import { hookSinon } from './mocks/sinon.ts';
import { hookVitestMocks } from './mocks/vitest.ts';
import { guardNetwork } from './network/install.ts';
import { hookSockets } from './network/sockets.ts';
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
import { hookTestcontainers } from './stores/testcontainers.ts';
import { hookTransactions } from './transactions/install.ts';
import { LOADER_VARIABLE } from './variables.ts';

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

  hookExpressLimit();
  hookFastifyLimit();
  hookNestLimit();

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
