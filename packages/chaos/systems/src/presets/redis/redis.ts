import type { Observation } from '@qflow/core';
import * as z from 'zod';
import type { DatabaseNode } from '../../database/options.ts';
import { checkOptions, type ServerSettings, serverSettings } from '../../database/settings.ts';
import type { OwnSystem } from '../../system/own-system.ts';
import type { NodePlace } from '../../system/place.ts';
import { versionOf } from '../../system/program.ts';
import { termsSchema, type WrittenTerms } from '../../system/terms.ts';
import { clusterTarget } from '../cluster-target.ts';
import { RedisConnection } from './connection.ts';
import { redisOperations } from './operations.ts';
import { install, SERVER, withSentinel } from './server.ts';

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
  const whole = new WeakSet<NodePlace>();
  const version = versionOf(SERVER);
  return {
    program: { name: SERVER, install },
    target: clusterTarget<RedisConnection>(
      {
        ...terms,
        promises: { ordered: true, ...terms.promises },
        name: confirmedBy === 0 ? 'redis' : `redis-wait-${confirmedBy}`,
        version,
        nodes,
        start: (place) => withSentinel(place, version, settings),
        connect: (address) => RedisConnection.open(address, confirmedBy),
        operations: redisOperations,
      },
      {
        scheme: 'redis',
        isSessionless: true,
        // As most programs do, a client stays with the master that it knows until that refuses or is gone.
        isSticky: true,
        begin(connection, withinMs) {
          connection.withinMs = withinMs;
        },
        observe: (connection, node) => observe(connection, node, whole),
      },
    ),
  };
}

/** @param whole nodes that all sentinels have watched since they were started: before, no master is replaced */
async function observe(
  connection: RedisConnection,
  { name, index, nodes }: DatabaseNode,
  whole: WeakSet<NodePlace>,
): Promise<Omit<Observation, 'node'>> {
  const [place, size] = [nodes[index]!, nodes.length];
  const replies = await connection.send(['INFO'], ['PUBSUB', 'NUMSUB', '__sentinel__:hello']);
  const refusal = replies.find((reply) => reply instanceof Error);
  if (refusal !== undefined) return { answered: false, cause: refusal.message };
  const [said, [, watching] = []] = replies as [string, readonly unknown[]];
  const field = (wanted: string): string | undefined => new RegExp(`^${wanted}:(.*)\r$`, 'm').exec(said)?.[1];
  const isMaster = field('role') === 'master';
  const isInSync = isMaster ? Number(field('connected_slaves')) === size - 1 : field('master_link_status') === 'up';
  if (isInSync && watching === size) whole.add(place);
  return {
    answered: whole.has(place),
    ...(whole.has(place)
      ? {}
      : { cause: isInSync ? `${watching} of ${size} sentinels watch it` : 'replication is not in sync' }),
    // Those that are not in sync are in no condition that others share.
    condition: isInSync ? 'in sync' : `${name} alone`,
    height: Number(field(isMaster ? 'master_repl_offset' : 'slave_repl_offset')),
    ...(isMaster ? { leader: name } : {}),
  };
}
