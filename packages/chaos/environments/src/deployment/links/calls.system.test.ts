import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import {
  type Cluster,
  type Fault,
  type Healing,
  httpError,
  loseResponses,
  refuseConnections,
  truncateResponses,
} from '@qflow/core';
import { hostClock } from '@qflow/host';
import { createRandom } from '@qflow/links';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { linkControl } from './link-control.ts';
import { type Links, openLinks } from './links.ts';

const names = ['api', 'vault', 'web'];
const nodes = { names: ['api'] };
const large = Buffer.alloc(6_000_000, 'x');
const received: string[] = [];
let server: Server;
let links: Links;
let cluster: Cluster;

beforeAll(async () => {
  server = createServer(async (request, response) => {
    const content = await buffer(request);
    received.push(request.url!);
    if (request.url === '/chunked') response.write(content);
    response.end(content);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const services = names.map((name) => ({ name, nodes: [name], tolerance: 1, calls: ['api', 'vault'] }));
  links = await openLinks(names, `calls-${process.pid}`, services);
  for (const index of [0, 1])
    await links.lead(index, { host: '127.0.0.1', port: (server.address() as AddressInfo).port });
  cluster = {
    links: linkControl(links, { faultEvent() {} }),
    clock: hostClock,
    random: createRandom(1),
  } as unknown as Cluster;
});

afterEach(() => void received.splice(0));

afterAll(async () => {
  await links.close();
  server.close();
});

const post = (path: string, body: string | Buffer = 'secret') =>
  fetch(`http://127.0.0.1:${links.address(2, 0).port}${path}`, { method: 'POST', body });

/** Makes calls under a fault, and returns its verification. */
async function under(fault: Fault, calls: () => Promise<unknown>, index = 0) {
  const victims = [{ name: names[index]!, index }];
  const id = await fault.inject(cluster, victims, { async register() {} } as unknown as Healing);
  await calls();
  const proof = await fault.prove(cluster, victims, id);
  await cluster.links!.remove(id as string);
  expect(await fault.proveHealed!(cluster, victims, id)).toMatchObject({ proved: true });
  return proof;
}

test('a refused port opens again at the same address', async () => {
  const proof = await under(refuseConnections({ nodes }), () =>
    expect(post('/')).rejects.toMatchObject({ cause: { code: 'ECONNREFUSED' } }),
  );

  expect(proof.proved).toBe(true);
  expect(await (await post('/')).text()).toBe('secret');
});

test('a 429 takes the place of the dependency, also for a large request', async () => {
  const proof = await under(httpError({ nodes, status: 429 }), async () => {
    const response = await post('/during', large);
    expect([response.status, response.headers.get('retry-after')]).toEqual([429, '1']);
    await response.json();
  });

  expect(proof.proved).toBe(true);
  expect(large.equals(Buffer.from(await (await post('/after', large)).arrayBuffer()))).toBe(true);
  expect(received).toEqual(['/after']);
});

test.each(['/sized', '/chunked'])('the body of %s is cut off after its status', async (path) => {
  const proof = await under(truncateResponses({ nodes }), async () => {
    const response = await post(path, large);
    expect(response.status).toBe(200);
    await expect(response.text()).rejects.toThrow();
  });

  expect(proof.proved).toBe(true);
});

test('a write whose response is lost has arrived, and the log holds nothing of it', async () => {
  const proof = await under(loseResponses({ nodes }), () => expect(post('/secret')).rejects.toThrow());

  const log = await links.calls.log('web', 'api');
  expect(proof.proved).toBe(true);
  expect(received).toEqual(['/secret']);
  expect(log.at(-1)).toMatchObject({ outcome: 'broken', isSetup: false });
  expect(JSON.stringify(log)).not.toContain('secret');
});

test('an HTTP fault on TLS is not verified, and says why', async () => {
  const hello = () => text(connect(links.address(2, 1)).end(Buffer.from('1603010001', 'hex'))).catch(() => '');

  expect(await under(httpError({ nodes: { names: ['vault'] } }), hello, 1)).toEqual({
    proved: false,
    reason: 'web calls vault over TLS, and this fault needs HTTP/1 without TLS',
  });
});
