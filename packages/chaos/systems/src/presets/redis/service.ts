import type { Preset } from '../preset.ts';
import { install, installedServer, servers, standalone } from './server.ts';

export const redis: Preset = {
  program: () => ({ name: installedServer(), install }),
  inDocker: { image: 'redis:7', servers },
  fixedSettings: /^(bind|port|dir|daemonize)$/i,
  stopSignal: 'SIGTERM',
  protocol: 'redis',
  ping: {
    request: Buffer.from('PING\r\n'),
    whyNotReady: (response) => (response.startsWith('-LOADING') ? 'Redis is loading its data' : null),
  },
  url: (port) => `redis://127.0.0.1:${port}`,
  isCopyable: (settings) => !Object.keys(settings).some((name) => /^appendonly$/i.test(name)),
  command: ({ data, port }, settings, image) => standalone(data, port(), settings, image),
};
