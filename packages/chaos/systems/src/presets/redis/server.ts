import { join } from 'node:path';
import type { ServerSettings } from '../../database/settings.ts';
import type { NodePlace } from '../../system/place.ts';
import { folderWith, homebrew } from '../installed.ts';
import { type Command, listeningHostOf, type ServerImage } from '../preset.ts';
import { withModules } from './modules.ts';

export const SERVER = 'redis-server';
export const install = '"apt-get install redis-server" (Debian) or "brew install redis" (macOS)';

const usual = ['/usr/bin', ...homebrew.flatMap((prefix) => [`${prefix}/bin`, `${prefix}/opt/redis*/bin`])];

/** Valkey can stand in for a single server. */
export const servers = [SERVER, 'valkey-server'];

export function installedServer(): string {
  for (const name of servers) {
    const folder = folderWith([name], usual);
    if (folder !== undefined) return join(folder, name);
  }
  return SERVER;
}

/** With --env namespaces, callers have addresses of their own. */
const common = { 'protected-mode': false, save: '' };

const textOf = (value: ServerSettings[string]): string =>
  typeof value === 'boolean' ? (value ? 'yes' : 'no') : String(value);

const directivesOf = (settings: ServerSettings): readonly string[] =>
  Object.entries(settings).map(([name, value]) => `${name} ${textOf(value) || '""'}`);

/** One server on loopback, which by default syncs every write. */
export function standalone(data: string, port: number, settings: ServerSettings, image?: ServerImage): Command {
  const all = { appendonly: true, appendfsync: 'always', ...common, ...settings };
  const server = image?.server ?? installedServer();
  const words = [
    ...Object.entries(all).flatMap(([name, value]) => [`--${name}`, ...textOf(value).split(/ +/)]),
    ...['--bind', listeningHostOf(image), '--port', String(port), '--dir', data],
  ];
  const namesModule = Object.keys(settings).some((name) => /^loadmodule$/i.test(name));
  return {
    ...(namesModule
      ? { executable: server, arguments: words }
      : { executable: '/bin/sh', arguments: withModules(server, words) }),
    // Redis exits when LANG names a locale that is not installed.
    environment: { LC_ALL: 'C' },
  };
}

/** One node of a replicated Redis, which by default keeps its data in memory. */
export const withSentinel = (place: NodePlace, version: string, settings: ServerSettings): readonly string[] => [
  'sh',
  '-c',
  script,
  'redis',
  place.data,
  serverOf(place, version, settings),
  sentinelOf(place, version),
];

/** Both programs change their configuration as masters come and go, and start with what they have written. */
const script = `cd "$1" || exit
[ -e server.conf ] || printf '%s\\n' "$2" > server.conf
[ -e sentinel.conf ] || printf '%s\\n' "$3" > sentinel.conf
redis-server server.conf &
exec redis-server sentinel.conf --sentinel`;

/** Before 7.0, Redis refuses bind-source-addr, and connects from the address that it is bound to. */
const bindings = ({ host }: NodePlace, version: string): readonly string[] => [
  `bind ${host}`,
  ...(Number.parseInt(version, 10) < 7 ? [] : [`bind-source-addr ${host}`]),
];

function serverOf(place: NodePlace, version: string, settings: ServerSettings): string {
  const [first] = place.nodes;
  return [
    `port ${place.port()}`,
    ...bindings(place, version),
    ...directivesOf({ ...common, appendonly: 'appendfsync' in settings }),
    'repl-diskless-sync yes',
    'repl-diskless-sync-delay 0',
    'repl-ping-replica-period 1',
    'repl-timeout 5',
    ...directivesOf(settings),
    ...(place.index === 0 ? [] : [`replicaof ${first!.host} ${first!.port()}`]),
  ].join('\n');
}

/** Those who watch have to be more than half to agree that a master is gone. */
function sentinelOf(place: NodePlace, version: string): string {
  const [first] = place.nodes;
  const quorum = Math.floor(place.nodes.length / 2) + 1;
  return [
    `port ${place.port('sentinel')}`,
    ...bindings(place, version),
    'protected-mode no',
    `sentinel monitor chaos ${first!.host} ${first!.port()} ${quorum}`,
    'sentinel down-after-milliseconds chaos 500',
    'sentinel failover-timeout chaos 2000',
    `sentinel parallel-syncs chaos ${place.nodes.length}`,
  ].join('\n');
}
