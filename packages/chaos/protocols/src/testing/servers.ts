import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';

export const host = '127.0.0.1';
export const run = promisify(execFile);

export interface Server {
  readonly port: number;
  /** It has all files of the server. */
  readonly folder: string;
  stop(): Promise<void>;
}

const versions = '/usr/lib/postgresql';
export const postgresProgram = (name: string): string =>
  join(versions, (existsSync(versions) && readdirSync(versions)[0]) || '', 'bin', name);
export const mariadbd = '/usr/sbin/mariadbd';

/** Runs the commands in a new directory. The last one is the server. */
async function start(
  ready: RegExp,
  signal: NodeJS.Signals,
  commandsOf: (port: number, place: string) => string[],
): Promise<Server> {
  const cwd = mkdtempSync('/tmp/tapped-');
  chmodSync(cwd, 0o777);
  const options = { cwd, ...(process.getuid!() === 0 && { uid: 65_534, gid: 65_534 }) };
  const free = createServer().listen(0, host);
  await once(free, 'listening');
  const { port } = free.address() as AddressInfo;
  const commands = commandsOf(port, cwd).map((line) => line.split(' '));
  const [program, ...words] = commands.pop()!;
  for (const [setup, ...rest] of commands) await run(setup!, rest, options);
  await once(free.close(), 'close');
  const child = spawn(program!, words, options);
  const exited = once(child, 'exit').finally(() => rmSync(cwd, { recursive: true }));
  let output = '';
  await new Promise<void>((resolve, reject) => {
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (text) => {
        output = `${output.slice(-10_000)}${text}`;
        if (ready.test(output)) resolve();
      });
    }
    exited.then(() => reject(new Error(`${program} did not start: ${output}`)), reject);
  });
  return { port, folder: cwd, stop: async () => void (await Promise.all([exited, child.kill(signal)])) };
}

export const startPostgres = (): Promise<Server> =>
  start(/ready to accept/, 'SIGINT', (port, place) => [
    `${postgresProgram('initdb')} --no-sync -A trust -U postgres data`,
    `${postgresProgram('postgres')} -D data -k ${place} -h ${host} -p ${port} -F`,
  ]);

const startRedisFrom = (program: string): Promise<Server> =>
  start(/Ready to accept/, 'SIGKILL', (port) => [`${program} --bind ${host} --port ${port}`]);

export const startRedis = (): Promise<Server> => startRedisFrom('redis-server');

/** Debian's Redis is older. `.ci/install` links that of conda-forge under this name. */
export const redis8 = 'redis-server-8';
export const REDIS_8 = `${redis8} in PATH, as a link to Redis 8 or Valkey 9: .ci/install`;
export const startRedis8 = (): Promise<Server> => startRedisFrom(redis8);

export const startMariadb = (): Promise<Server> =>
  start(/ready for connections/, 'SIGKILL', (port, place) => {
    const common = `--no-defaults --datadir=${place}/data --tmpdir=${place} --innodb-log-file-size=16M --skip-name-resolve`;
    const logged =
      '--log-bin=binlog --binlog-format=row --log-bin-trust-function-creators --innodb-monitor-enable=trx_rw_commits';
    return [
      `mariadb-install-db ${common} --auth-root-authentication-method=normal`,
      `${mariadbd} ${common} --bind-address=${host} --port=${port} --socket= --skip-ssl --max-allowed-packet=64M ${logged}`,
    ];
  });

export const startMongodb = (...flags: readonly string[]): Promise<Server> =>
  start(/Waiting for connections/, 'SIGKILL', (port, place) => {
    const small = '--wiredTigerCacheSizeGB=0.25 --wiredTigerEngineConfigString=log=(file_max=8MB,prealloc=false)';
    return [
      [`mongod --dbpath=${place} --bind_ip=${host} --port=${port} --nounixsocket --quiet`, small, ...flags].join(' '),
    ];
  });

export const rabbitmqServer = '/usr/lib/rabbitmq/bin/rabbitmq-server';

/** Without Erlang's distribution, which listens on every address and leaves a daemon. */
export const startRabbitmq = (): Promise<Server> =>
  start(/Server startup complete/, 'SIGKILL', (port, place) => {
    writeFileSync(join(place, 'rabbitmq.conf'), `listeners.tcp.1 = ${host}:${port}\n`);
    const script = [
      `export HOME=${place} RUNNING_UNDER_SYSTEMD=true RABBITMQ_LOGS=- RABBITMQ_LOG_BASE=${place} RABBITMQ_MNESIA_BASE=${place}/db`,
      `export RABBITMQ_CONFIG_FILE=${place}/rabbitmq.conf RABBITMQ_ENABLED_PLUGINS_FILE=${place}/plugins`,
      `export ERL_FLAGS='-start_epmd false -dist_listen false -erl_epmd_port ${port}' ERL_EPMD_PORT=${port} ERL_EPMD_ADDRESS=${host}`,
      "export RABBITMQ_NODENAME=rabbit@localhost RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS='-sname rabbit@localhost'",
      `exec ${rabbitmqServer}`,
    ];
    writeFileSync(join(place, 'start.sh'), script.join('\n'));
    return ['sh start.sh'];
  });

export const pgbouncer = '/usr/sbin/pgbouncer';

/** All its clients take turns on one session of the server. */
export const startPgbouncer = (server: Server): Promise<Server> =>
  start(/process up/, 'SIGKILL', (port, place) => {
    const lines = [
      '[databases]',
      `postgres = host=${host} port=${server.port} user=postgres`,
      '[pgbouncer]',
      `listen_addr = ${host}`,
      `listen_port = ${port}`,
      'unix_socket_dir =',
      'auth_type = any',
      'pool_mode = transaction',
      'default_pool_size = 1',
    ];
    writeFileSync(join(place, 'pooler.ini'), lines.join('\n'));
    return [`${pgbouncer} pooler.ini`];
  });
