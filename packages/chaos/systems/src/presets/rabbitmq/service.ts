import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodePlace } from '../../system/place.ts';
import { isProgram } from '../../system/program.ts';
import { firstInstalled, homebrew } from '../installed.ts';
import type { Preset } from '../preset.ts';

const SERVER = 'rabbitmq-server';
const PACKAGED = '/usr/lib/rabbitmq/bin';
const NODE = 'rabbit@localhost';

/** Debian and Red Hat have a wrapper in /usr/sbin, which changes the user and writes to /var. */
function server(): string {
  const found = firstInstalled([SERVER], [PACKAGED, ...homebrew.map((prefix) => `${prefix}/opt/rabbitmq/sbin`)]);
  const isWrapper = /^(\/usr)?\/s?bin\//.test(found ?? '') && isProgram(join(PACKAGED, SERVER));
  return isWrapper ? join(PACKAGED, SERVER) : (found ?? SERVER);
}

/** Erlang would leave the daemon epmd behind, and listen for other nodes on every address. */
const withoutDistribution = ({ ports }: NodePlace) => ({
  // These flags also reach the helper by which RabbitMQ starts epmd. RabbitMQ insists on a port, which stays unused.
  ERL_FLAGS: `-start_epmd false -dist_listen false -erl_epmd_port ${ports[1]}`,
  ERL_EPMD_PORT: String(ports[2]),
  ERL_EPMD_ADDRESS: '127.0.0.1',
  // RabbitMQ skips its own set-up for a node that has a name already.
  RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: `-sname ${NODE}`,
  RABBITMQ_NODENAME: NODE,
});

export const rabbitmq: Preset = {
  program: () => ({
    name: server(),
    install: '"apt-get install rabbitmq-server" (Debian) or "brew install rabbitmq" (macOS)',
  }),
  fixedSettings: /^(listeners|distribution|cluster_formation)\b/i,
  stopSignal: 'SIGTERM',
  protocol: 'amqp',
  startsWithinMs: 60_000,
  // The listener opens last, so any response to the protocol header means ready.
  ping: { request: Buffer.from('AMQP\0\0\x09\x01'), whyNotReady: () => null },
  url: (port) => `amqp://127.0.0.1:${port}`,

  async initialize({ data, port }, _, settings) {
    const all = {
      // With --env namespaces, callers have addresses of their own.
      'loopback_users.guest': false,
      // Each ping would log a warning.
      'log.connection.level': 'error',
      ...settings,
      'listeners.tcp.1': `127.0.0.1:${port()}`,
    };
    const lines = Object.entries(all).map(([name, value]) => `${name} = ${String(value).replace(/\s+/g, ' ')}\n`);
    writeFileSync(join(data, 'rabbitmq.conf'), lines.join(''));
  },

  command: (place) => ({
    executable: server(),
    arguments: [],
    directory: place.data,
    environment: {
      ...withoutDistribution(place),
      // Nothing is read from /etc/rabbitmq, or written outside the data.
      HOME: place.data,
      RABBITMQ_CONF_ENV_FILE: join(place.data, 'rabbitmq-env.conf'),
      RABBITMQ_CONFIG_FILE: join(place.data, 'rabbitmq.conf'),
      RABBITMQ_CONFIG_FILES: join(place.data, 'conf.d'),
      RABBITMQ_ADVANCED_CONFIG_FILE: join(place.data, 'advanced.config'),
      RABBITMQ_ENABLED_PLUGINS_FILE: join(place.data, 'enabled_plugins'),
      // RabbitMQ gives this path to a shell without quotes, and hangs at an apostrophe.
      RABBITMQ_MNESIA_BASE: join(process.platform === 'linux' ? '/proc/self/cwd' : place.data, 'db'),
      RABBITMQ_LOG_BASE: place.data,
      RABBITMQ_LOGS: '-',
      RABBITMQ_SCHEDULER_BIND_TYPE: 'u',
      // The script then becomes the server, and does not hide its exit code.
      RUNNING_UNDER_SYSTEMD: 'true',
    },
  }),
};
