import { join } from 'node:path';
import { folderWith, homebrew } from '../installed.ts';
import type { Preset } from '../preset.ts';

const usual = ['/usr/bin', ...homebrew.flatMap((prefix) => [`${prefix}/bin`, `${prefix}/opt/redis*/bin`])];

function server(): string {
  for (const name of ['redis-server', 'valkey-server']) {
    const folder = folderWith([name], usual);
    if (folder !== undefined) return join(folder, name);
  }
  return 'redis-server';
}

const defaults = {
  appendonly: true,
  appendfsync: 'always',
  save: '',
  // With --env namespaces, callers have addresses of their own.
  'protected-mode': false,
};

const wordsOf = (value: string | number | boolean): readonly string[] =>
  typeof value === 'boolean' ? [value ? 'yes' : 'no'] : String(value).split(/ +/);

export const redis: Preset = {
  program: () => ({
    name: server(),
    install: '"apt-get install redis-server" (Debian) or "brew install redis" (macOS)',
  }),
  fixedSettings: /^(bind|port|dir|daemonize)$/i,
  stopSignal: 'SIGTERM',
  ping: {
    request: Buffer.from('PING\r\n'),
    whyNotReady: (response) => (response.startsWith('-LOADING') ? 'Redis is loading its data' : null),
  },
  url: (port) => `redis://127.0.0.1:${port}`,
  command: (data, port, settings) => ({
    executable: server(),
    arguments: [
      ...Object.entries({ ...defaults, ...settings }).flatMap(([name, value]) => [`--${name}`, ...wordsOf(value)]),
      ...['--bind', '127.0.0.1', '--port', String(port), '--dir', data],
    ],
    // Redis exits when LANG names a locale that is not installed.
    environment: { LC_ALL: 'C' },
  }),
};
