import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { notes, workspace } from './workspace.ts';

/** A shop whose containers each dial a provider on the engine's host as they start, and then these addresses. */
async function diallingShop(...addresses: readonly string[]) {
  const place = workspace('shop');
  const host = place.docker('network', 'inspect', 'bridge', '--format={{(index .IPAM.Config 0).Gateway}}');
  const seen = { connections: 0 };
  const server = createServer((socket) => {
    seen.connections += 1;
    socket.on('error', () => undefined).resume();
  });
  await once(server.listen(0, host), 'listening');
  onTestFinished(() => void server.close());
  const provider = `${host}:${(server.address() as AddressInfo).port}`;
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
    const { run, read, results, inventory, seen, provider } = await diallingShop('pay.test:443', 'stats.test:443');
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

test('without "outside", written operations do not reach the provider either', async () => {
  const { run, seen, provider } = await diallingShop();
  const { read, write, ...others } = target;
  const operations = { note: { write, read: read.replace('write.id', 'note.id') } };
  const { output } = await run({ target: { ...others, operations } }, 'races/note');

  expect([seen.connections, output]).toEqual([0, expect.stringContaining(`connects to ${provider}`)]);
}, 300_000);

test('with consent, the provider is reached, and a warning names it', async () => {
  const { run, seen, provider } = await diallingShop();
  const { output } = await run({ target: { ...target, allowOutsideCalls: true } }, 'races/write');

  expect(new Set(output.match(/(?<=connects to )[^,]+/g)), output).toEqual(new Set([provider]));
  expect(seen.connections).toBeGreaterThan(0);
}, 300_000);
