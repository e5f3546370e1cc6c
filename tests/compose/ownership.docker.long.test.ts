import { execFileSync, spawn } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { findProgram } from '@qflow/host';
import { expect, onTestFinished, test, vi } from 'vitest';
import { foreignStore, storeNames, stores, traffic } from '../calls/ownership/stores.ts';
import { root } from '../workspaces.ts';
import { workspace } from './workspace.ts';

vi.setConfig({ testTimeout: 300_000 });

const fixtures = join(root, 'tests/calls/ownership');
const PORT = '7000';
const SMALL_LOG = '--innodb-log-file-size=8M';

function runWith({ run, write }: ReturnType<typeof workspace>, name: keyof typeof stores, command: readonly string[]) {
  const mongodb = join(realpathSync(findProgram('mongod', process.env.PATH)!), '../..');
  // The bed has no images of these servers, so their programs come from the machine.
  const mounts = [
    `${fixtures}:/app`,
    `${root}/node_modules:/node_modules`,
    `${mongodb}:/mongodb`,
    '/usr:/host',
    '/lib:/lib',
  ];
  const common = {
    image: 'localhost/bed/node:1',
    pull_policy: 'never',
    stop_signal: 'SIGKILL',
    volumes: mounts.map((one) => `${one}:ro`),
  };
  const listens = `net.connect(${PORT}, '127.0.0.1', process.exit)`;
  const services = {
    web: {
      ...common,
      command: ['node', '/app/server.mjs'],
      environment: { HOST: '0.0.0.0', PORT: 3000, DB: stores[name].url(`db:${PORT}`) },
      depends_on: { db: { condition: 'service_healthy' } },
    },
    db: {
      ...common,
      command,
      volumes: [...common.volumes, './seed:/seed'],
      healthcheck: { test: ['CMD', 'node', '-e', listens], interval: '1s', start_period: '60s' },
    },
  };
  write('notes.yaml', { services });
  // Without consent, a forwarder would not even reach the store of others.
  return run(
    { target: { compose: 'notes.yaml', entry: 'web:3000', traffic, allowOutsideCalls: true } },
    'races/traffic',
  );
}

test.each(storeNames)('a store of others loses nothing behind a forwarding container: %s', async (name) => {
  const place = workspace('application');
  const { port, lostDuring } = await foreignStore(name);
  const gateway = place.docker('network', 'inspect', 'bridge', '--format={{(index .IPAM.Config 0).Gateway}}');
  const door = spawn(process.execPath, [join(fixtures, 'forward.mjs'), gateway, port, '127.0.0.1', port]);
  onTestFinished(() => void door.kill());
  const running = runWith(place, name, ['node', '/app/forward.mjs', '0.0.0.0', PORT, gateway, port]);

  expect(await lostDuring(running)).toBe(0);
  expect(await running).toMatchObject({ code: 3, output: expect.stringContaining('its container forwards') });
});

test.each([
  ['redis', `/host/bin/redis-server --port ${PORT} --protected-mode no`],
  ['mongodb', `/mongodb/bin/mongod --dbpath /data --bind_ip_all --port ${PORT} --quiet`],
  [
    'mysql',
    `/host/sbin/mariadbd --user=root --datadir=/seed ${SMALL_LOG} --init-file=/seed/init.sql --socket= --port=${PORT}`,
  ],
] as const)('a container that runs its own server is rewound, so the bug fails: %s', async (name, script) => {
  const place = workspace('application');
  if (name === 'mysql') {
    execFileSync('mariadb-install-db', ['--no-defaults', `--datadir=${place.path('seed')}`, SMALL_LOG], {
      stdio: 'pipe',
    });
    place.write('seed/init.sql', "create user root@'%';\ngrant all on *.* to root@'%';\n");
  }
  const { output } = await runWith(place, name, ['sh', '-c', script]);

  expect(output).toMatch(/Failed: .* · 1 of 1 endpoint tested/);
});
