// The containers of the tests start as always, but the run's store takes the place of a store's container, which stays idle.

import type { OwnStore, StoreProtocol } from '../../contract.ts';
import { quietly } from '../../quietly.ts';
import { onLoad } from '../hooks/commonjs.ts';
import { type Around, type Internal, wrap } from '../hooks/wrap.ts';
import { managingContainers, mayBeOfCase } from '../pause/state.ts';
import { tell } from '../tool/channel.ts';
import { claim } from '../tool/claims.ts';
import { firstOf } from './recognize.ts';

const USUAL_PORTS: Readonly<Record<StoreProtocol, number>> = {
  postgres: 5432,
  mysql: 3306,
  redis: 6379,
  mongodb: 27017,
};

/** The server of the image listens on TCP only after its scripts in /docker-entrypoint-initdb.d have run. */
const DUMP = `command -v pg_dump >/dev/null || exit
for attempt in $(seq 600); do pg_isready -q -h 127.0.0.1 && break; sleep 0.1; done
export PGPASSWORD="$POSTGRES_PASSWORD"
pg_dumpall -h 127.0.0.1 -U "$0" -l "$1" --roles-only --no-role-passwords 2>/dev/null &&
  pg_dump -h 127.0.0.1 -U "$0" -d "$1" --inserts 2>/dev/null`;

/** The calls of Testcontainers to the engine, to Ryuk and to its ports are no outside calls of the tests. */
const managing: Around = (call, args) => (mayBeOfCase() ? call(...args) : managingContainers.run(true, call, ...args));

async function contentOf(started: Internal, { protocol }: OwnStore, variables: Readonly<Record<string, string>>) {
  if (protocol === 'mysql') return { database: variables.MYSQL_DATABASE ?? variables.MARIADB_DATABASE };
  if (protocol !== 'postgres') return {};
  const user = variables.POSTGRES_USER || 'postgres';
  const database = variables.POSTGRES_DB || user;
  const { exitCode, output } = await started.exec(['sh', '-c', DUMP, user, database]);
  return { user, database, dump: exitCode === 0 ? output : undefined };
}

async function replaceByStores(started: Internal, variables: Readonly<Record<string, string>>): Promise<void> {
  for (const [protocol, port] of Object.entries(USUAL_PORTS)) {
    const store = firstOf(protocol);
    const mapped = quietly(() => started.getMappedPort(port));
    if (store === undefined || mapped === undefined) continue;
    // With `withReuse`, each start gives the same container, and the tests expect the data that they have left.
    const isNew = claim(`container-${started.getId()}-${store.name}`);
    if (isNew) tell('container', { store: store.name, ...(await contentOf(started, store, variables)) });
    // So the address also serves programs without an adapter, such as Prisma's migrations.
    for (const name of ['getMappedPort', 'getFirstMappedPort'].filter((one) => one in started)) {
      wrap(started, name, (portOf, args) => (portOf(...args) === mapped ? store.proxiedPort : portOf(...args)));
    }
  }
}

export function hookTestcontainers(): void {
  onLoad(/^testcontainers\/.*\/generic-container\.js$/, ({ exports }, { need, wrap: hook }) => {
    hook(exports.GenericContainer?.prototype, 'start', async (start, args, container) => {
      const started = await managing(start, args, container);
      if (!mayBeOfCase()) await replaceByStores(started, need(container.environment, 'environment'));
      return started;
    });
  });
  onLoad(/^testcontainers\/.*\/started-generic-container\.js$/, ({ exports }, { wrap: hook }) => {
    for (const name of ['stop', 'restart', 'exec']) hook(exports.StartedGenericContainer?.prototype, name, managing);
  });
  onLoad(/^@testcontainers\/postgresql\/.*\/postgresql-container\.js$/, ({ exports }) => {
    const prototype = exports.StartedPostgreSqlContainer?.prototype;
    const store = firstOf('postgres');
    // Only the versions with `snapshot` and `restoreSnapshot` have it.
    if (store === undefined || prototype?.execCommandsSQL === undefined) return;
    wrap(prototype, 'execCommandsSQL', async (_, [statements]) => {
      const { error } = tell('statements', { store: store.name, statements });
      if (error !== undefined) throw new Error(error);
    });
  });
}
