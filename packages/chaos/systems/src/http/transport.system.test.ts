import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { register } from '@qflow/core';
import { afterAll, expect, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { experimentsOf } from '../description/experiments-of.ts';
import { httpSystem } from '../description/target.ts';
import { writesAndNodes } from '../experiments/acknowledged-writes.ts';
import { plainHabits, requestsOf } from '../testing/habits.ts';
import { listening, serve, systemAt } from '../testing/served.ts';
import { store } from '../testing/store.ts';
import { verdictOf } from '../testing/verdict.ts';

const directory = mkdtempSync(join(tmpdir(), 'transport-'));
afterAll(() => rmSync(directory, { recursive: true }));

const selfSigned = 'req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -days 1 -subj /CN=store.test';
const hasCertificate = spawnSync('openssl', selfSigned.split(' '), { cwd: directory }).status === 0;
const hasIpv6 = Object.values(networkInterfaces()).some((found) => found?.some(({ address }) => address === '::1'));

async function problemAt(url: string, description = {}): Promise<string | null> {
  const system = await systemAt([url], { ...requestsOf(plainHabits), directory, ...description });
  return system.preflight(register());
}

test(
  'mutual TLS works with an own CA, and each missing setting is named',
  needs(hasCertificate, 'openssl: apt-get install openssl'),
  async () => {
    const [key, cert] = ['key.pem', 'cert.pem'].map((file) => readFileSync(join(directory, file)));
    const server = createSecureServer({ key, cert, ca: cert, requestCert: true }, store(plainHabits));
    const url = `https://127.0.0.1:${await listening(server)}`;
    const tls = { ca: 'cert.pem', servername: 'store.test', cert: 'cert.pem', key: 'key.pem' };

    expect(await problemAt(url, { tls })).toBeNull();
    expect(await problemAt(url)).toMatch(/SELF_SIGNED.*tls: \{ ca: FILE \}/);
    expect(await problemAt(url, { tls: { ca: 'cert.pem' } })).toMatch(/tls: \{ servername: NAME \}/);
    await expect(problemAt(url, { tls: { ca: 'gone.pem' } })).rejects.toThrow(/^tls\.ca: \S+gone\.pem cannot be read/);
  },
);

test('a node is reached over IPv6', needs(hasIpv6, 'the loopback address ::1'), async () => {
  const port = await listening(createServer(store(plainHabits)), '::1');

  expect(await problemAt(`http://[::1]:${port}`)).toBeNull();
});

test(
  'a run reaches a node that it starts on ::1, and gives no verdict without a read-back',
  needs(hasIpv6, 'the loopback address ::1'),
  async () => {
    const program = `http.createServer((_, response) => response.end()).listen({port}, '::1')`;
    const system = httpSystem({
      nodes: 1,
      ipv6: true,
      start: [process.execPath, '-e', program],
      ...requestsOf(plainHabits),
    });

    expect(await verdictOf(system, experimentsOf(system, [writesAndNodes])[0]!)).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringMatching(/not read back: PUT .* 200 OK, then GET .* 200 OK/),
    });
  },
);

test('the read of a large set may outlast the timeout of one request', async () => {
  const system = await systemAt([await serve(store({ ...plainHabits, readDelayMs: 80 }))], requestsOf(plainHabits));
  const elements = Array.from({ length: 500 }, (_, index) => `e${index}`).sort();
  for (const element of elements) await system.apply('add', 'all', element);

  expect(await system.apply('read', 'all', null, 2_000)).toMatchObject({ type: 'ok', value: elements });
});
