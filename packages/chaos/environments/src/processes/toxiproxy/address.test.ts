import { expect, test } from 'vitest';
import { addressFrom, listeningAddress } from './address.ts';

const atHome = { host: '127.0.0.1', beyondLoopback: false };

test.each([
  ['', { host: '127.0.0.1', port: 0 }],
  [':26380', { host: '127.0.0.1', port: 26_380 }],
  ['localhost:0', { host: '127.0.0.1', port: 0 }],
  ['[::1]:80', { host: '::1', port: 80 }],
  ['127.8.0.1:http', { host: '127.8.0.1', port: 80 }],
])('"%s" is an address of this machine alone', async (text, address) => {
  expect(await listeningAddress(text, atHome)).toEqual(address);
});

test.each(['[::]:26380', '0.0.0.0:80', '192.0.2.1:80', '[::ffff:192.0.2.1]:80'])(
  '%s lets others in, which takes --host',
  async (text) => {
    await expect(listeningAddress(text, atHome)).rejects.toThrow('--host ADDRESS');
    expect((await listeningAddress(text, { host: '0.0.0.0', beyondLoopback: true })).port).toBeGreaterThan(0);
  },
);

test('after --host, proxies that name no host listen there', async () => {
  const open = { host: '192.0.2.1', beyondLoopback: true };
  expect(await listeningAddress(':80', open)).toEqual({ host: '192.0.2.1', port: 80 });
});

test.each([
  ['nowhere', 'upstream has to be HOST:PORT, not nowhere'],
  ['::1:80', 'upstream has to be HOST:PORT, not ::1:80'],
  ['host:65536', 'host:65536 has no port: the greatest is 65535'],
  ['host:no-such-service', 'this machine knows no service "no-such-service"'],
])('%s is no address', async (text, error) => {
  await expect(addressFrom(text, 'upstream')).rejects.toThrow(error);
});
