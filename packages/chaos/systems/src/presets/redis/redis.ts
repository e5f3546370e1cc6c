import type { Observation } from '@qflow/core';
import * as z from 'zod';
import { command } from '../../command/command.ts';
import { checkOptions, type ServerSettings, serverSettings } from '../../database/settings.ts';
import { workloadsOf } from '../../operations/operations.ts';
import type { OwnSystem } from '../../system/own-system.ts';
import type { NodePlace } from '../../system/place.ts';
import { versionOf } from '../../system/program.ts';
import { termsSchema, type WrittenTerms } from '../../system/terms.ts';
import { redisClient } from './client.ts';
import { redisOperations } from './operations.ts';
import { RefusedByRedis } from './replies.ts';
import { connections } from './send.ts';

export interface RedisOptions extends WrittenTerms {
  /** Each is a server with a sentinel beside it. Default 3. */
  readonly nodes?: number;
  /** So many replicas have to confirm a write (`WAIT`) before it counts as acknowledged. Default 0. */
  readonly confirmedBy?: number;
  /** Turns the append-only file on, with this policy. Absent: the data is in memory only. */
  readonly appendfsync?: 'always' | 'everysec' | 'no';
  /** Directives of redis.conf. */
  readonly settings?: ServerSettings;
}

const nodesWanted = 'must be a whole number from 1 to 64';

export const redisSchema = z.strictObject({
  ...termsSchema.shape,
  nodes: z.int(nodesWanted).min(1, nodesWanted).max(64, nodesWanted).optional(),
  confirmedBy: z.int('must be a number of replicas').min(0, 'must be a number of replicas').optional(),
  settings: serverSettings(
    /^(.*port|bind.*|dir|daemonize|replicaof|slaveof|include|unixsocket|pidfile|cluster-enabled)$/i,
  ),
});

/** Redis with replicas and sentinels, as Debian's package "redis-server" installs it. */
export function redis({
  nodes = 3,
  confirmedBy = 0,
  appendfsync,
  settings: given = {},
  ...terms
}: RedisOptions = {}): OwnSystem {
  checkOptions(redisSchema, { nodes, confirmedBy, settings: given });
  const settings = { ...(appendfsync === undefined ? {} : { appendfsync }), ...given };
  const whole = new Set<string>();
  const version = versionOf('redis-server');
  return {
    program: {
      name: 'redis-server',
      install: '"apt-get install redis-server" (Debian) or "brew install redis" (macOS)',
    },
    target: command({
      ...terms,
      promises: { ordered: true, ...terms.promises },
      name: confirmedBy === 0 ? 'redis' : `redis-wait-${confirmedBy}`,
      version,
      size: nodes,
      workloads: workloadsOf(redisOperations),
      tolerance: (size) => Math.floor((size - 1) / 2),
      nodes: {
        start: (_, place) => ({
          executable: 'sh',
          arguments: [
            '-c',
            script,
            'redis',
            place.data,
            serverOf(place, version, settings),
            sentinelOf(place, version),
          ],
        }),
        listensAt: (place) => `redis://${place.address()}`,
        mayLoseDisk: false,
      },
      client: (request, naming) => redisClient({ confirmedBy }, request, naming),
      observe: (endpoint, withinMs, node) => observe(endpoint, withinMs, node.name, nodes, whole),
    }),
  };
}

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

function directive([name, value]: readonly [string, ServerSettings[string]]): string {
  if (typeof value === 'boolean') return `${name} ${value ? 'yes' : 'no'}`;
  return `${name} ${value === '' ? '""' : value}`;
}

function serverOf(place: NodePlace, version: string, settings: ServerSettings): string {
  const [first] = place.nodes;
  return [
    `port ${place.port()}`,
    ...bindings(place, version),
    'protected-mode no',
    'save ""',
    directive(['appendonly', 'appendfsync' in settings]),
    'repl-diskless-sync yes',
    'repl-diskless-sync-delay 0',
    'repl-ping-replica-period 1',
    'repl-timeout 5',
    ...Object.entries(settings).map(directive),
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

/** @param whole nodes that all sentinels have watched since they were started: before, no master is replaced */
async function observe(
  endpoint: string,
  withinMs: number,
  name: string,
  size: number,
  whole: Set<string>,
): Promise<Omit<Observation, 'node'>> {
  // Over a connection of its own: what clients wait for says nothing about the node.
  const own = connections();
  const sent = await own.send(endpoint, [['INFO'], ['PUBSUB', 'NUMSUB', '__sentinel__:hello']], withinMs);
  own.close();
  if (sent.came !== 'answer') return { answered: false, cause: sent.why };
  const refusal = sent.replies.find((reply) => reply instanceof RefusedByRedis);
  if (refusal !== undefined) return { answered: false, cause: refusal.text };
  const [said, [, watching] = []] = sent.replies as [string, readonly unknown[]];
  const field = (wanted: string): string | undefined => new RegExp(`^${wanted}:(.*)\r$`, 'm').exec(said)?.[1];
  const isMaster = field('role') === 'master';
  const isInSync = isMaster ? Number(field('connected_slaves')) === size - 1 : field('master_link_status') === 'up';
  if (isInSync && watching === size) whole.add(endpoint);
  return {
    answered: whole.has(endpoint),
    ...(whole.has(endpoint)
      ? {}
      : { cause: isInSync ? `${watching} of ${size} sentinels watch it` : 'replication is not in sync' }),
    // Those that are not in sync are in no condition that others share.
    condition: isInSync ? 'in sync' : `${name} alone`,
    height: Number(field(isMaster ? 'master_repl_offset' : 'slave_repl_offset')),
    ...(isMaster ? { leader: name } : {}),
  };
}
