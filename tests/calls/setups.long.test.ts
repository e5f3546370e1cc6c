import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { project, withPostgres } from './run.ts';

vi.setConfig({ testTimeout: 300_000 });

const schema = './sql "create table stock (id int primary key, tickets int)"';
const seed = './sql "insert into stock values (1, 1)"';

const shop = (BUG: string, { env, ...keys }: { readonly env?: object; readonly [key: string]: unknown }) =>
  project({
    target: {
      directory: join(import.meta.dirname, 'setups'),
      start: 'node shop.mjs',
      before: ['sh', '-c', `${schema} && ${seed}`],
      services: { db: 'postgres' },
      env: { BUG, PORT: '{port}', DB_PORT: '{db.port}', ...env },
      traffic: { run: 'python3 buy.py {url} /', idleTimeout: '20s' },
      ...keys,
    },
  });

async function withFixedPort() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  const env = { DB_PORT: port };
  const traffic = { run: `${seed}\npython3 buy.py {url} /`, env };
  return { services: { db: { preset: 'postgres', port } }, env, before: schema, traffic };
}

function withTls(env = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'setups-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const PEM = join(folder, 'shop.pem');
  const words = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=shop -addext subjectAltName=IP:127.0.0.1'.split(' ');
  execFileSync('openssl', [...words, '-keyout', PEM, '-out', PEM], { stdio: 'pipe' });
  return { tls: { ca: PEM }, env: { PEM, ...env } };
}

describe('a race fails, and its twin passes', withPostgres, () => {
  test.each([
    ['a port that the server, "before" and the tests have built in', withFixedPort],
    ['several lines whose programs lie in "directory"', () => ({ before: `${schema}\n${seed}` })],
    ['an open NDJSON stream', () => ({ traffic: { run: 'python3 buy.py {url} /feed', idleTimeout: '20s' } })],
    ['a Secure cookie and a check of Origin', withTls],
    ['a server with TLS that expects the origin of the proxy', () => withTls({ ORIGIN: '{traffic.url}' })],
    ['a server with TLS that only builds links from that origin', () => withTls({ LINKS: '{traffic.url}' })],
  ])('with %s', async (_, keysOf) => {
    const keys = await keysOf();

    const bug = await shop('1', keys).run('races');
    expect(bug.endpoints, bug.said).toEqual({ 'POST /sales': 'failed' });

    const twin = await shop('0', keys).run('races');
    expect(twin, twin.said).toMatchObject({ status: 0, endpoints: { 'POST /sales': 'passed' } });
  });
});
