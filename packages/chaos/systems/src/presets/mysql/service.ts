import type { Preset } from '../preset.ts';
import { initialize, program, serverCommand, servers, settingsForReader } from './server.ts';

const packet = (sequence: number, payload: string): string =>
  `${String.fromCharCode(payload.length, 0, 0, sequence)}${payload}`;

/** A HandshakeResponse41 and a COM_QUIT, since MariaDB logs a warning for each connection that ends without them. */
const loginAndQuit = packet(1, `\x01\x82\0\0\0\0\0\x01\x21${'\0'.repeat(23)}root\0\0`) + packet(0, '\x01');

export const mysql: Preset = {
  program,
  inDocker: { image: 'mysql:8.4', servers },
  fixedSettings:
    /^(loose.)?(bind.address|(admin|extra).(address|port)|port|datadir|socket|pid.file|init.file|user|daemonize|mysqlx.*|skip.networking)$/i,
  stopSignal: 'SIGTERM',
  startsWithinMs: 60_000,
  protocol: 'mysql',
  // The server greets only after its recovery and its init file.
  ping: { request: Buffer.from(loginAndQuit, 'latin1'), whyNotReady: () => null },
  url: (port) => `mysql://root@127.0.0.1:${port}/app`,
  isCopyable: () => true,
  settingsForReader,
  initialize: ({ data }, run, _, image) =>
    initialize(data, (command) => run({ name: 'initdb', command, withinMs: 120_000 }), image),
  command: ({ data, port }, settings, image) => serverCommand(data, port(), settings, image),
};
