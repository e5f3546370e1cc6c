import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { firstInstalled, homebrew } from '../installed.ts';
import { listeningHostOf, type Preset } from '../preset.ts';
import { ping } from './ping.ts';

const usual = ['/usr/bin', ...homebrew.map((prefix) => `${prefix}/opt/mongodb-community*/bin`)];
const server = (): string => firstInstalled(['mongod'], usual) ?? 'mongod';

/** A replica set of one member. A standalone server has no transactions, and acknowledges writes before they reach its journal. */
export const mongodb: Preset = {
  program: () => ({ name: server(), install: '"conda install -c conda-forge mongodb"' }),
  inDocker: { image: 'mongo:8', servers: ['mongod'] },
  fixedSettings:
    /^(net\.(port|bindIp.*|unixDomainSocket.*)|storage\.dbPath|processManagement\..*|replication\.replSet.*)$/i,
  stopSignal: 'SIGTERM',
  startsWithinMs: 60_000,
  protocol: 'mongodb',
  ping,
  // Files append their options with "&".
  url: (port) => `mongodb://127.0.0.1:${port}/app?directConnection=true`,

  async initialize({ data, port }, _, settings, image) {
    const all = {
      'systemLog.quiet': true,
      'storage.wiredTiger.engineConfig.cacheSizeGB': 0.25,
      // The journal would reserve 200 MB and more.
      'storage.wiredTiger.engineConfig.configString': 'log=(file_max=8MB,prealloc=false)',
      'replication.oplogSizeMB': 128,
      ...settings,
      'replication.replSetName': 'rs0',
      'net.bindIp': listeningHostOf(image),
      'net.port': port(),
      'net.unixDomainSocket.enabled': false,
      'storage.dbPath': data,
    };
    // Parameters are the one block that the server does not take with dots.
    const setParameter: Record<string, unknown> = { shutdownTimeoutMillisForSignaledShutdown: 0 };
    const options: Record<string, unknown> = { setParameter };
    for (const [name, value] of Object.entries(all)) {
      const [, parameter] = name.split(/^setParameter\./);
      (parameter === undefined ? options : setParameter)[parameter ?? name] = value;
    }
    writeFileSync(join(data, 'mongod.conf'), JSON.stringify(options, null, 2));
  },

  command: ({ data }, _, image) => ({
    executable: image?.server ?? server(),
    arguments: ['--config', join(data, 'mongod.conf')],
    environment: { LC_ALL: 'C' },
  }),
};
