import { listeningHostOf, type Preset } from '../preset.ts';
import { fixedSettings, initialize, program, serverCommand } from './server.ts';

/** A StartupMessage of protocol 3.0. */
function startupMessage(): Uint8Array {
  const message = Buffer.from('\0\0\0\0\0\x03\0\0user\0postgres\0\0', 'latin1');
  message.writeInt32BE(message.length);
  return message;
}

export const postgres: Preset = {
  program,
  inDocker: { image: 'postgres:17', servers: ['postgres'], lockFile: 'postmaster.pid' },
  fixedSettings,
  // After SIGTERM it waits for its clients.
  stopSignal: 'SIGINT',
  protocol: 'postgres',
  ping: {
    request: startupMessage(),
    // As for pg_isready, every response but cannot_connect_now means ready.
    whyNotReady: (response) => (response.includes('C57P03') ? 'PostgreSQL does not accept connections yet' : null),
  },
  url: (port) => `postgresql://postgres@127.0.0.1:${port}/postgres`,
  settingsWithoutCrashes: { fsync: 'off', full_page_writes: 'off' },
  isCopyable: () => true,
  initialize: ({ data }, run, _, image) =>
    initialize(data, (command) => run({ name: 'initdb', command, withinMs: 120_000 }), image),
  command: ({ data, port }, settings, image) =>
    serverCommand({ data, host: listeningHostOf(image), port: port(), image }, settings),
};
