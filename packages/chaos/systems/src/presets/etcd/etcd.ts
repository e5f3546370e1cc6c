import type { Observation } from '@qflow/core';
import * as z from 'zod';
import { checkOptions, type ServerSettings, serverSettings } from '../../database/settings.ts';
import { noMisplacedValues } from '../../system/misplaced.ts';
import type { OwnSystem } from '../../system/own-system.ts';
import type { NodePlace } from '../../system/place.ts';
import { versionOf } from '../../system/program.ts';
import { termsSchema } from '../../system/terms.ts';
import { clusterTarget } from '../cluster-target.ts';
import { GatewayConnection } from './gateway.ts';
import { etcdOperations } from './operations.ts';

const nodesWanted = 'must be a whole number from 1 to 64';

export const etcdSchema = z.strictObject({
  ...termsSchema.shape,
  /** How many nodes. Default 3. */
  nodes: z.int(nodesWanted).min(1, nodesWanted).max(64, nodesWanted).optional(),
  /** `serializable` reads are answered by any node from what it has: quick, and maybe old. Default `linearizable`. */
  reads: z.enum(['linearizable', 'serializable'], 'must be linearizable or serializable').optional(),
  /** Flags of etcd, without their dashes. */
  settings: serverSettings(/^(name|config-file|initial-cluster.*|discovery.*|.*-dir|.*-urls)$/),
});

type EtcdOptions = z.input<typeof etcdSchema>;

/** etcd, as Debian's package "etcd-server" installs it, with elections in half a second. */
export function etcd({ nodes = 3, reads = 'linearizable', settings = {}, ...terms }: EtcdOptions = {}): OwnSystem {
  checkOptions(etcdSchema, { nodes, reads, settings });
  const names = new Map<string, string>();
  return {
    program: { name: 'etcd', install: '"apt-get install etcd-server" (Debian) or "brew install etcd" (macOS)' },
    checks: [noMisplacedValues()],
    target: clusterTarget<GatewayConnection>(
      {
        ...terms,
        promises: {
          // An election takes up to two timeouts, and a split vote repeats it.
          failover: Math.max(5_000, 10 * (Number(settings['election-timeout']) || 0)),
          isolation: reads === 'linearizable' ? 'strict-serializable' : 'serializable',
          fencing: true,
          delivery: 'exactly-once',
          ordered: true,
          ...terms.promises,
        },
        name: reads === 'linearizable' ? 'etcd' : 'etcd-serializable',
        version: versionOf('etcd'),
        nodes,
        start: (place) => ['etcd', ...flagsOf(place, settings)],
        connect: ({ host, port }) => new GatewayConnection(`http://${host}:${port}`, reads === 'serializable'),
        operations: etcdOperations,
      },
      {
        scheme: 'http',
        isSessionless: true,
        begin: (gateway, withinMs) => gateway.begin(withinMs),
        hasOnlyRead: (gateway) => gateway.hasOnlyRead,
        observe: (gateway, { name }) => observe(gateway, name, names),
      },
    ),
  };
}

function flagsOf(place: NodePlace, settings: ServerSettings): readonly string[] {
  const clients = `http://${place.address()}`;
  const peers = `http://${place.address('peers')}`;
  const flags = {
    name: place.name,
    'data-dir': `${place.data}/etcd`,
    'listen-client-urls': clients,
    'advertise-client-urls': clients,
    'listen-peer-urls': peers,
    'initial-advertise-peer-urls': peers,
    'initial-cluster': place.nodes.map((node) => `${node.name}=http://${node.address('peers')}`).join(','),
    'initial-cluster-token': 'chaos',
    'initial-cluster-state': 'new',
    'heartbeat-interval': '50',
    'election-timeout': '500',
    'pre-vote': 'true',
    logger: 'zap',
    'log-level': 'warn',
    ...settings,
  };
  return Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
}

interface Status {
  readonly header: { readonly member_id: string };
  readonly leader?: string;
  readonly raftAppliedIndex?: string;
  /** Alarms, and the lack of a leader. */
  readonly errors?: readonly string[];
}

/** Each node knows the leader by its number alone; which node has which number, they tell themselves. */
async function observe(
  gateway: GatewayConnection,
  name: string,
  names: Map<string, string>,
): Promise<Omit<Observation, 'node'>> {
  const {
    header,
    leader = '0',
    raftAppliedIndex = '0',
    errors = [],
  } = await gateway.post<Status>('maintenance/status', {});
  names.set(header.member_id, name);
  const leading = names.get(leader);
  // Not /health: its quorum read would be a request in a quiet phase.
  const ready = leader !== '0' && errors.length === 0;
  return {
    answered: true,
    ready,
    height: Number(raftAppliedIndex),
    ...(leading === undefined ? {} : { leader: leading }),
  };
}
