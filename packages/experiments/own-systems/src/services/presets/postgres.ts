import { appendFileSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { folderWith, homebrew } from './installed.ts';
import type { Command, Preset } from './preset.ts';
import { restoreSnapshot, type Snapshot, takeSnapshot } from './snapshot.ts';

const usual = [
  '/usr/lib/postgresql/*/bin',
  '/usr/pgsql-*/bin',
  '/usr/libexec/postgresql*',
  '/usr/local/pgsql/bin',
  ...homebrew.map((prefix) => `${prefix}/opt/postgresql*/bin`),
  '/Applications/Postgres.app/Contents/Versions/*/bin',
];

const pathOf = (program: string): string => join(folderWith(['postgres', 'initdb'], usual) ?? '', program);

/**
 * PostgreSQL refuses root. The choice is made at each start, since an environment may put the node in a user namespace.
 * Real root becomes nobody, which reaches its data through an open descriptor, whatever the modes of the folders above.
 * Where that user does not exist or cannot reach the program, a user namespace hides uid 0.
 */
const withoutRoot = `[ "$(id -u)" = 0 ] || exec "$@"
nobody='setpriv --reuid=65534 --regid=65534 --clear-groups'
if $nobody sh -c 'test -x "$0"' "$1" 2>/dev/null && chown -hR 65534:65534 "$PGDATA"; then
  exec 9<"$PGDATA"
  export PGDATA=/proc/self/fd/9
  exec $nobody "$@"
fi
hidden='unshare --map-user=65534 --map-group=65534 --ipc'
$hidden true && exec $hidden "$@"
echo 'PostgreSQL refuses root, and neither setpriv nor unshare could change the user; run as another user' >&2
exit 1`;

const commandOf = (program: string, words: readonly string[], data: string): Command => ({
  executable: '/bin/sh',
  arguments: ['-c', withoutRoot, program, pathOf(program), ...words],
  environment: { PGDATA: data, LC_ALL: 'C', PATH: `${process.env.PATH}:/usr/bin:/bin` },
  directory: '/',
});

const initdbOptions = ['--username=postgres', '--auth=trust', '--encoding=UTF8', '--no-sync', '--wal-segsize=1'];

/** The output of each initdb program: it takes seconds, and every experiment needs a new database. */
const templates = new Map<string, Snapshot>();

const fixed = {
  listen_addresses: '127.0.0.1',
  // The path of a socket has at most 107 bytes.
  unix_socket_directories: '',
  // Files in the data directory, in place of POSIX segments that outlive a kill.
  dynamic_shared_memory_type: 'mmap',
};

/** A StartupMessage of protocol 3.0. */
function startupMessage(): Uint8Array {
  const message = Buffer.from('\0\0\0\0\0\x03\0\0user\0postgres\0\0', 'latin1');
  message.writeInt32BE(message.length);
  return message;
}

export const postgres: Preset = {
  program: () => ({
    name: pathOf('postgres'),
    install: '"apt-get install postgresql" (Debian) or "brew install postgresql@17" (macOS)',
  }),
  fixedSettings: /^(listen.addresses|port|data.directory|unix.socket.directories|(dynamic.)?shared.memory.type)$/i,
  // After SIGTERM it waits for its clients.
  stopSignal: 'SIGINT',
  ping: {
    request: startupMessage(),
    // As for pg_isready, every response but cannot_connect_now means ready.
    whyNotReady: (response) => (response.includes('C57P03') ? 'PostgreSQL does not accept connections yet' : null),
  },
  url: (port) => `postgresql://postgres@127.0.0.1:${port}/postgres`,

  async initialize(data, run) {
    const template = templates.get(pathOf('initdb'));
    if (template !== undefined) return restoreSnapshot(template, data);
    await run({ name: 'initdb', command: commandOf('initdb', initdbOptions, data), withinMs: 120_000 });
    // With --env namespaces, callers have addresses of their own.
    appendFileSync(join(data, 'pg_hba.conf'), 'host all all all trust\n');
    const snapshot = takeSnapshot(data);
    templates.set(pathOf('initdb'), snapshot);
    // The files may belong to nobody now, which the root of a user namespace cannot read.
    rmSync(data, { recursive: true });
    mkdirSync(data, { mode: 0o700 });
    restoreSnapshot(snapshot, data);
  },

  command(data, port, settings) {
    const all = Object.entries({ shared_buffers: '32MB', ...settings, ...fixed, port });
    return commandOf(
      'postgres',
      all.flatMap(([name, value]) => ['-c', `${name}=${value}`]),
      data,
    );
  },
};
