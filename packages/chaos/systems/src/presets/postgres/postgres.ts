import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Client } from 'pg';
import * as z from 'zod';
import { lineOf } from '../../command/command.ts';
import { databaseWith } from '../../database/database.ts';
import type { DatabaseNode, ServerCommand } from '../../database/options.ts';
import { checkOptions, type ServerSettings, serverSettings } from '../../database/settings.ts';
import type { OwnSystem } from '../../system/own-system.ts';
import { versionOf } from '../../system/program.ts';
import { termsSchema } from '../../system/terms.ts';
import type { Command } from '../preset.ts';
import { causeOf, classify, isPrimary, operations, tables } from './operations.ts';
import { fixedSettings, initialize, program, serverCommand } from './server.ts';

export const postgresSchema = z.strictObject({
  ...termsSchema.shape,
  /** 2 adds a streaming standby. Default 1. */
  nodes: z.literal([1, 2], 'must be 1, or 2 for a primary with a standby').optional(),
  /** As in postgresql.conf. Transactions run at `default_transaction_isolation`. */
  settings: serverSettings(new RegExp(`${fixedSettings.source}|^(primary.conninfo|hot.standby)$`, 'i')),
});

/** None of these changes a guarantee. */
const defaults = {
  // A backend that waits for a standby outlives its client's timeout.
  max_connections: 300,
  deadlock_timeout: '20ms',
};
const standbyDefaults = { wal_keep_size: '128MB', wal_retrieve_retry_interval: '200ms' };

/** PostgreSQL, alone or with a standby that an operator promotes. */
export function postgres(options: z.input<typeof postgresSchema> = {}): OwnSystem {
  checkOptions(postgresSchema, options);
  const { nodes = 1, settings = {}, ...terms } = options;
  if (nodes === 1 && settings.synchronous_standby_names) {
    throw new TypeError('settings.synchronous_standby_names: every commit would wait for a standby; add "nodes: 2"');
  }
  const system = databaseWith<Client>(
    {
      startsWithin: '60s',
      ...terms,
      promises: { isolation: documentedIsolation(settings), ...terms.promises },
      name: 'postgres',
      version: versionOf(program().name),
      nodes,
      async initialize({ data, index }, run) {
        await initialize(data, (initdb) => run(asWords(initdb)));
        if (index > 0) writeFileSync(join(data, 'standby.signal'), '');
      },
      start: (node) =>
        start(node, { ...defaults, ...(nodes > 1 && standbyDefaults), cluster_name: node.name, ...settings }),
      connect,
      close: (db) => db.connection.stream.destroy(),
      async setup(db) {
        const standbys = await db.query("select from pg_stat_replication where state = 'streaming'");
        if (standbys.rowCount !== nodes - 1) throw new Error('the standby is not streaming');
        await db.query(tables);
        await db.query('checkpoint');
      },
      isLeader: isPrimary,
      operations,
      classify,
      steps: { promote: (db) => db.query('select pg_promote()'), checkpoint: (db) => db.query('checkpoint') },
    },
    { causeOf },
  );
  // A plan shows the user's settings, not the scripts around the server.
  const flags = Object.entries(settings).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
  const commandLine = () => lineOf({ executable: program().name, arguments: flags });
  return {
    ...system,
    target: { ...system.target, commandLine },
    program: program(nodes > 1 ? 'pg_basebackup' : 'postgres'),
  };
}

function documentedIsolation({ default_transaction_isolation: level }: ServerSettings) {
  if (/serializable/i.test(String(level))) return 'serializable';
  return /repeatable/i.test(String(level)) ? 'snapshot-isolation' : 'read-committed';
}

function start({ data, host, port, index, primary }: DatabaseNode, settings: ServerSettings): ServerCommand {
  const follows = index === primary.index ? undefined : `host=${primary.host} port=${primary.port()} user=postgres`;
  return asWords(serverCommand({ data, host, port: port() }, settings, follows));
}

const asWords = ({ executable, arguments: words, environment }: Command): ServerCommand => ({
  command: [executable, ...words],
  env: environment,
});

async function connect(address: { readonly host: string; readonly port: number }): Promise<Client> {
  const { default: pg } = await import('pg');
  // All explicit: the driver would take the rest from variables such as PGOPTIONS.
  const db = new pg.Client({ ...address, user: 'postgres', database: 'postgres', ssl: false, options: ' ' });
  await db.on('error', () => undefined).connect();
  return db;
}
