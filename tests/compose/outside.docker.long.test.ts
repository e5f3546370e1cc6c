import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { notes, workspace } from './workspace.ts';

/** The engine of a bed asks its own bridge for names. This gives that address to each of them. */
async function serveNames(host: string): Promise<void> {
  const socket = createSocket('udp4', (query, { address, port }) => {
    const question = query.subarray(12, query.indexOf(0, 12) + 5);
    const isOfIpv4 = question.readUInt16BE(question.length - 4) === 1;
    const header = [query[0]!, query[1]!, 0x81, 0x80, 0, 1, 0, Number(isOfIpv4), 0, 0, 0, 0];
    const record = isOfIpv4 ? [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, ...host.split('.').map(Number)] : [];
    socket.send([Buffer.from(header), question, Buffer.from(record)], port, address);
  });
  await once(socket.bind(53, host), 'listening');
  onTestFinished(() => void socket.close());
}

/** A shop whose containers each dial a provider on the engine's host as they start, and then these addresses. Each write calls that provider too. */
async function diallingShop(addresses: readonly string[] = [], name?: string) {
  const place = workspace('shop');
  const host = place.docker('network', 'inspect', 'bridge', '--format={{(index .IPAM.Config 0).Gateway}}');
  const seen = { connections: 0, calls: 0 };
  const server = createServer((socket) => {
    seen.connections += 1;
    socket.on('error', () => undefined).on('data', () => (seen.calls += 1));
  });
  await once(server.listen(0, host), 'listening');
  onTestFinished(() => void server.close());
  await serveNames(host);
  const provider = `${name ?? host}:${(server.address() as AddressInfo).port}`;
  const environment = { DIAL: [provider, ...addresses].join(' ') };
  const node = {
    image: 'localhost/bed/node:1',
    command: 'node --import /app/dial.mjs /app/server.mjs',
    volumes: ['./dial.mjs:/app/dial.mjs:ro', './server.mjs:/app/server.mjs:ro', './data:/data'],
    environment,
  };
  place.write('compose.yaml', {
    services: {
      migrate: { ...node, command: 'node /app/dial.mjs' },
      web: {
        ...node,
        environment: { ...environment, STORE_URL: 'http://mock.test:3000' },
        networks: { default: null, back: { ipv4_address: '10.83.0.3' } },
        depends_on: ['store'],
      },
      store: { ...node, networks: { back: { aliases: ['mock.test'], ipv4_address: '10.83.0.2' } } },
    },
    networks: { back: { ipam: { config: [{ subnet: '10.83.0.0/24' }] } } },
  });
  return { ...place, seen, provider };
}

const target = { compose: 'compose.yaml', entry: 'web:3000', rate: 10, ...notes };

test.each([
  ['app/store-down', 4],
  ['races/write', 1],
])(
  'with "outside", no job, start or restart of %s gets out',
  async (name, starts) => {
    const { run, read, results, inventory, seen, provider } = await diallingShop(['pay.test:443', 'stats.test:443']);
    const before = inventory();
    const { output } = await run({ target: { ...target, outside: { 'stats.test': 'refuse' } } }, name);
    const dialled = (node: string) => read(`out/${name}/deployment/logs/${node}.out`).match(/(?<=dialled: ).*/g);

    expect(results(), output).toMatchObject([{ verdict: 'pass' }]);
    expect(['migrate', 'web', 'store'].flatMap(dialled)).toEqual(
      Array(2 + starts).fill('ECONNREFUSED ENOTFOUND ENOTFOUND'),
    );
    expect(new Set(output.match(/\S+(?= was refused, since)/g))).toEqual(new Set([provider, 'pay.test']));
    expect([seen.connections, inventory()]).toEqual([0, before]);
  },
  300_000,
);

test.each([
  ['app/store-down', 'store'],
  ['app/web-killed', 'web'],
])(
  'without "outside", only the starts of %s reach the provider, although a connection stays open',
  async (name, restarted) => {
    const { run, read, results, inventory, seen, provider } = await diallingShop([], 'keys.test');
    const before = inventory();
    const { output } = await run({ target }, name);
    const dialled = (node: string) => read(`out/${name}/deployment/logs/${node}.out`).match(/(?<=dialled: ).*/g)!;
    const starts = ['migrate', 'web', 'store'].flatMap(dialled);

    expect(results(), output).toMatchObject([{ verdict: 'pass' }]);
    expect([new Set(starts), dialled(restarted).length > 1]).toEqual([new Set(['reached']), true]);
    expect([seen, inventory()]).toEqual([{ connections: starts.length, calls: 0 }, before]);
    expect(output).toContain(`connects to ${provider}`);
  },
  300_000,
);

test('with consent, the provider is reached, and a warning names it', async () => {
  const { run, seen, provider } = await diallingShop();
  const { output } = await run({ target: { ...target, allowOutsideCalls: true } }, 'races/write');

  expect(new Set(output.match(/(?<=connects to )[^,]+/g)), output).toEqual(new Set([provider]));
  expect(seen.calls).toBeGreaterThan(0);
}, 300_000);

test('a server under "docker run" stops the run before its first request', async () => {
  const { tool, write, docker, path, read } = workspace('shop');
  onTestFinished(() => void docker('rm', '--force', 'unguarded'));
  const volumes = `--volume=${path('server.mjs')}:/server.mjs --volume=${path('data')}:/data`;
  const start = `docker run --name=unguarded --publish=127.0.0.1:{port}:3000 ${volumes} localhost/bed/node:1 node /server.mjs`;
  const stored = read('data/notes');
  write('chaos.json', { target: { start, ...notes } });
  const { code, output } = await tool('run', '--config', 'chaos.json', 'app/server-killed');

  expect([code, read('data/notes')], output).toEqual([3, stored]);
  expect(output.replace(/\s+/g, ' ')).toContain('its server runs outside of its processes');
}, 300_000);
