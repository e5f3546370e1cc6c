import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ServerSettings } from '../../database/settings.ts';
import { isProgram, type NeededProgram } from '../../system/program.ts';
import { fillOnce } from '../initial-data.ts';
import { firstInstalled, homebrew } from '../installed.ts';
import { type Command, listeningHostOf, type ServerImage } from '../preset.ts';
import { bootstrapWithZones, initializeWithZones } from './time-zones.ts';

const usual = [
  '/usr/sbin',
  '/usr/libexec',
  '/usr/local/mysql/bin',
  ...homebrew.flatMap((prefix) => [`${prefix}/opt/mysql*/bin`, `${prefix}/opt/mariadb*/bin`]),
];

export const servers = ['mariadbd', 'mysqld'];

const server = (image?: ServerImage): string => image?.server ?? firstInstalled(servers, usual) ?? 'mysqld';
const isMariadb = (image?: ServerImage): boolean => server(image).endsWith('mariadbd');

export const program = (): NeededProgram => ({
  name: server(),
  install: '"apt-get install mariadb-server" (Debian) or "brew install mysql" (macOS)',
});

/** Small files, since each experiment copies them. */
const sizes = (image?: ServerImage): ServerSettings => ({
  innodb_buffer_pool_size: '32M',
  [isMariadb(image) ? 'innodb_log_file_size' : 'loose_innodb_redo_log_capacity']: '16M',
});

const ofMariadb = { ssl: false, character_set_server: 'utf8mb4' };
const ofMysql = { tls_version: '', auto_generate_certs: false, loose_mysqlx: 'OFF', performance_schema: false };

export const settingsForReader = (image?: ServerImage): ServerSettings =>
  isMariadb(image)
    ? {
        log_bin: 'binlog',
        binlog_format: 'row',
        log_bin_trust_function_creators: true,
        innodb_monitor_enable: 'trx_rw_commits',
      }
    : {};

/** With --env namespaces, callers have addresses of their own. */
const initFile = `CREATE DATABASE IF NOT EXISTS app;
CREATE USER IF NOT EXISTS root@'%';
GRANT ALL ON *.* TO root@'%' WITH GRANT OPTION;
`;

function commandOf(executable: string, data: string, settings: ServerSettings, ...flags: string[]): Command {
  // At its start, a server deletes the temporary tables of all others in its tmpdir. That path counts from the datadir.
  const all = { tmpdir: '../tmp', ...settings, datadir: join(data, 'db') };
  const options = Object.entries(all).map(([name, value]) => `--${name.replaceAll('_', '-')}=${value}`);
  return {
    executable,
    arguments: ['--no-defaults', '--skip-name-resolve', ...options, ...flags],
    environment: { LC_ALL: 'C', TZ: 'UTC', PATH: `${process.env.PATH}:/usr/bin:/bin` },
    directory: join(data, 'tmp'),
  };
}

/** The path of a program that comes with the server, or else its name. */
function besideServer(name: string, image?: ServerImage): string {
  const folders = image ? [] : ['bin', 'scripts'];
  return folders.map((folder) => join(dirname(realpathSync(server())), '..', folder, name)).find(isProgram) ?? name;
}

function installCommands(data: string, image?: ServerImage): readonly Command[] {
  const converter = besideServer(isMariadb(image) ? 'mariadb-tzinfo-to-sql' : 'mysql_tzinfo_to_sql', image);
  const inShell = (script: typeof initializeWithZones, command: Command): Command => ({
    ...command,
    executable: '/bin/sh',
    arguments: script(converter, [command.executable, ...command.arguments]),
  });
  if (!isMariadb(image)) {
    const first = commandOf(server(image), data, { ...sizes(image), ...ofMysql }, '--initialize-insecure');
    return [inShell(initializeWithZones, first)];
  }
  const settings = { ...sizes(image), auth_root_authentication_method: 'normal' };
  return [
    commandOf(besideServer('mariadb-install-db', image), data, settings, '--skip-test-db'),
    inShell(bootstrapWithZones, commandOf(server(image), data, sizes(image))),
  ];
}

const recipe = () => [initFile, installCommands('').map((command) => command.arguments)];

export const initialize = (
  data: string,
  run: (command: Command) => Promise<void>,
  image?: ServerImage,
): Promise<void> =>
  fillOnce(
    image ? { program: `${image.server} of ${image.name}` } : { program: server(), recipe: recipe() },
    data,
    async () => {
      mkdirSync(join(data, 'tmp'));
      writeFileSync(join(data, 'init.sql'), initFile);
      for (const command of installCommands(data, image)) await run(command);
    },
  );

export const serverCommand = (data: string, port: number, settings: ServerSettings, image?: ServerImage): Command =>
  commandOf(server(image), data, {
    ...sizes(image),
    ...(isMariadb(image) ? ofMariadb : ofMysql),
    ...settings,
    // Lets root start it, also the root of a user namespace. For other users it changes nothing.
    user: 'root',
    bind_address: listeningHostOf(image),
    port,
    // The path of a socket has at most 107 bytes.
    socket: '',
    init_file: join(data, 'init.sql'),
  });
