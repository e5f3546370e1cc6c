import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NatsConnection } from 'nats';
import * as z from 'zod';
import { databaseWith } from '../../database/database.ts';
import { checkOptions, type ServerSettings, serverSettings } from '../../database/settings.ts';
import type { OwnSystem } from '../../system/own-system.ts';
import { versionOf } from '../../system/program.ts';
import { termsSchema, type WrittenTerms } from '../../system/terms.ts';
import { folderWith } from '../installed.ts';
import { configurationOf, fixedSettings } from './configuration.ts';
import { causeOf, createStream, leaderOf, messages, publish, stepDown } from './stream.ts';

export interface NatsOptions extends WrittenTerms {
  /** Each holds a replica of the stream. Default 3. */
  readonly nodes?: number;
  /** As in the server's configuration file, with dots for blocks: `jetstream.sync_interval`. */
  readonly settings?: ServerSettings;
  /** The configuration of the stream, such as `storage` or `duplicate_window`. */
  readonly stream?: ServerSettings;
  /** Whether publishers send `Nats-Msg-Id`, by which the server drops duplicates. Default true. */
  readonly messageIds?: boolean;
}

export const natsSchema = z.strictObject({
  ...termsSchema.shape,
  nodes: z.literal([1, 2, 3, 4, 5], 'must be from 1 to 5, the most replicas of a stream').optional(),
  settings: serverSettings(fixedSettings),
  stream: serverSettings(/^(name|subjects|num_replicas)$/),
  messageIds: z.boolean('must be true or false').optional(),
});

/** NATS with one JetStream stream, replicated to every node. */
export function nats(options: NatsOptions = {}): OwnSystem {
  checkOptions(natsSchema, options);
  const { nodes = 3, settings = {}, stream, messageIds = true, ...terms } = options;
  // Debian installs it outside the PATH of ordinary users.
  const server = join(folderWith(['nats-server'], ['/usr/sbin']) ?? '', 'nats-server');
  const send = (connection: NatsConnection, key: string, message: string) =>
    publish(connection, key, message, messageIds);
  const system = databaseWith<NatsConnection>(
    {
      ...terms,
      // An election takes up to 9 s, and a split vote repeats it.
      promises: { ...(nodes > 1 && { failover: '30s' }), ...terms.promises },
      name: 'nats',
      version: versionOf(server),
      nodes,
      initialize: (node) => writeFileSync(join(node.data, 'nats.conf'), configurationOf(node, settings)),
      start: ({ data }) => [server, '--config', join(data, 'nats.conf')],
      async connect({ host, port }) {
        const { default: driver } = await import('nats');
        return driver.connect({
          servers: `${host}:${port}`,
          reconnect: false,
          ignoreClusterUpdates: true,
          noAsyncTraces: true,
        });
      },
      close: (connection) => connection.close(),
      ping: (connection) => connection.flush(),
      setup: (connection) => createStream(connection, { ...stream, num_replicas: nodes }),
      isLeader: async (connection, { name }) => nodes === 1 || (await leaderOf(connection)) === name,
      operations: { add: send, elements: messages, enqueue: send, messages },
      steps: { lead: stepDown },
    },
    { causeOf },
  );
  const install = '"apt-get install nats-server" (Debian) or "brew install nats-server" (macOS)';
  return { ...system, program: { name: server, install } };
}
