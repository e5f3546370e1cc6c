import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { findProgram } from '@qflow/host';
import { describe, expect, test, vi } from 'vitest';
import { needs } from '../support/needs.ts';
import { causesOf, project } from './run.ts';

vi.setConfig({ testTimeout: 900_000 });

const tls = '--tls-port {port} --tls-key-file key.pem --tls-cert-file certificate.pem --tls-auth-clients no';
const certificate = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout key.pem -out certificate.pem';

for (const [name, program, flags, variable] of [
  ['memcached', 'memcached', '-u nobody -l 127.0.0.1 -p {port}', 'MEMCACHED_PORT'],
  ['Redis under TLS', 'redis-server', `--bind 127.0.0.1 --port 0 ${tls}`, 'REDIS_PORT'],
] as const) {
  function counters(BUG: string) {
    const made = project({
      target: {
        start: [process.execPath, join(import.meta.dirname, 'counters.mjs')],
        services: { store: `${program} ${flags}` },
        env: { BUG, PORT: '{port}', [variable]: '{store.port}' },
        operations: {
          counter: { write: 'POST /counters', read: 'GET /counters/{counter.id}' },
          hit: { write: 'POST /counters/{counter.id}/hits' },
        },
      },
    });
    execFileSync('openssl', certificate.split(' '), { cwd: made.cwd, stdio: 'ignore' });
    return made;
  }

  describe(name, needs(Boolean(findProgram(program)), `${name}: apt-get install ${program}`), () => {
    test('a lost update fails', async () => {
      const { details, said } = await counters('1').run('races/hit');

      expect(causesOf(details), said).toEqual([expect.stringMatching(/^no-serial-order/)]);
    });

    test('its twin passes, and the result says that the store was not read', async () => {
      const { status, said } = await counters('').run('races/hit', 'calls/hit', '--fail-on=warning');

      expect(status, said).toBe(0);
      expect(said.replace(/\s+/g, ' ')).toMatch(/the data of store.*it was not read/);
    });
  });
}
