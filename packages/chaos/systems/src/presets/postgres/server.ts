import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ServerSettings } from '../../database/settings.ts';
import type { NeededProgram } from '../../system/program.ts';
import { reclaim, withoutRoot } from '../../system/without-root.ts';
import { fillOnce } from '../initial-data.ts';
import { folderWith, homebrew } from '../installed.ts';
import type { Command, ServerImage } from '../preset.ts';

const usual = [
  '/usr/lib/postgresql/*/bin',
  '/usr/pgsql-*/bin',
  '/usr/libexec/postgresql*',
  '/usr/local/pgsql/bin',
  ...homebrew.map((prefix) => `${prefix}/opt/postgresql*/bin`),
  '/Applications/Postgres.app/Contents/Versions/*/bin',
];

const pathOf = (program: string): string => join(folderWith(['postgres', 'initdb', program], usual) ?? '', program);

export const program = (name = 'postgres'): NeededProgram => ({
  name: pathOf(name),
  install: '"apt-get install postgresql" (Debian) or "brew install postgresql@17" (macOS)',
});

export const fixedSettings =
  /^(listen.addresses|port|data.directory|unix.socket.directories|(dynamic.)?shared.memory.type)$/i;

const commandOf = (words: readonly string[], data: string): Command => ({
  executable: '/bin/sh',
  arguments: withoutRoot(words, data, { program: pathOf('postgres'), dataVariable: 'PGDATA' }),
  environment: { PGDATA: data, LC_ALL: 'C', TZ: 'UTC', PATH: `${process.env.PATH}:/usr/bin:/bin` },
  directory: '/',
});

const nameOf = (program: string, image?: ServerImage): string => (image === undefined ? pathOf(program) : program);

const programOf = (executable: string, words: readonly string[], data: string, image?: ServerImage): Command =>
  image === undefined
    ? commandOf([executable, ...words], data)
    : { executable, arguments: words, environment: { PGDATA: data, LC_ALL: 'C', TZ: 'UTC' } };

const initdbOptions = ['--username=postgres', '--auth=trust', '--encoding=UTF8', '--no-sync', '--wal-segsize=1'];

/**
 * The official image has the locale en_US.UTF-8. On a machine without it, ICU sorts text much alike, since PostgreSQL 15. The locale
 * C.UTF-8 at least knows the cases of all letters. An initdb that lacks a locale leaves its directory empty.
 */
const inClosestLocale = `"$@" --locale=en_US.UTF-8 2>/dev/null ||
  "$@" --locale=C.UTF-8 --locale-provider=icu --icu-locale=en-US 2>/dev/null ||
  "$@" --locale=C.UTF-8 2>/dev/null ||
  exec "$@"`;

/** With --env namespaces, callers have addresses of their own. */
const trustAll = 'host all all all trust\nhost replication all all trust\n';

const fixed = {
  // The path of a socket has at most 107 bytes.
  unix_socket_directories: '',
  // Files in the data directory, in place of POSIX segments that outlive a kill.
  dynamic_shared_memory_type: 'mmap',
};

/** Every directory is a copy of the first, so any of them can be the standby of another. */
export async function initialize(
  data: string,
  run: (initdb: Command) => Promise<void>,
  image?: ServerImage,
): Promise<void> {
  const recipe = [inClosestLocale, initdbOptions, trustAll];
  await fillOnce(
    image ? { program: `initdb of ${image.name}` } : { program: pathOf('initdb'), recipe },
    data,
    async () => {
      const words = ['-c', inClosestLocale, 'initdb', nameOf('initdb', image), ...initdbOptions];
      await run(programOf('/bin/sh', words, data, image));
      appendFileSync(join(data, 'pg_hba.conf'), trustAll);
      reclaim(data);
    },
  );
}

/** A former primary is replaced by a copy of the new one. The signal file comes last, so a copy that was cut short starts over. */
const asStandby = `copy=$1 primary=$2; shift 2
until [ -e "$PGDATA/standby.signal" ]; do
  find "\${PGDATA:?}/" -mindepth 1 -delete &&
    "$copy" -D "$PGDATA/" -d "$primary" --checkpoint=fast &&
    : >"$PGDATA/standby.signal" || sleep 0.2
done
exec "$@"`;

interface Place {
  readonly data: string;
  readonly host: string;
  readonly port: number;
  readonly image?: ServerImage | undefined;
}

/** @param primary the connection string of the server to follow */
export function serverCommand({ data, host, port, image }: Place, settings: ServerSettings, primary?: string): Command {
  const all = { shared_buffers: '32MB', ...settings, ...fixed, listen_addresses: host, port };
  const options = Object.entries(all).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
  if (primary === undefined) return programOf(nameOf('postgres', image), options, data, image);
  const standby = ['/bin/sh', '-c', asStandby, 'standby', pathOf('pg_basebackup'), primary];
  return commandOf([...standby, pathOf('postgres'), ...options, '-c', `primary_conninfo=${primary}`], data);
}
