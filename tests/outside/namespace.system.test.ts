import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EgressControl } from '@qflow/core';
import { whyNoFuse } from '@qflow/environments';
import { channelTo, findProgram, markOf, processesMarked } from '@qflow/host';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { needs, unless } from '../support/needs.ts';

interface Tool extends Required<EgressControl> {
  deploy(options: object): number;
  mock(name: string): void;
  isOpen(port: number): boolean;
  get(url: string): string;
  job(words: readonly string[]): string;
  process(method: 'identityOf' | 'kill' | 'terminate' | 'start'): { readonly pid: number };
  refuse(): void;
  heal(): void;
  stop(): readonly unknown[];
}

const PATH = `${process.env.PATH}:/usr/sbin:/sbin`;
const BUNDLE = '/etc/ssl/certs/ca-certificates.crt';
const onlyLoopback = ['--user', '--map-root-user', '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];
const isEquipped =
  ['go', 'curl', 'nft'].every((name) => findProgram(name, PATH)) &&
  spawnSync('unshare', [...onlyLoopback, 'true'], { env: { PATH } }).status === 0;

let folder: string;
let dialler: string;

/** @param broken a program that fails on this machine */
async function deployed({
  uid = 1000,
  broken = '',
  ...options
}: {
  uid?: number;
  broken?: string;
  [other: string]: unknown;
} = {}) {
  const directory = mkdtempSync(join(folder, 'run-'));
  if (broken !== '') symlinkSync(findProgram('false')!, join(directory, broken));
  const tool = [process.execPath, join(import.meta.dirname, 'namespace/tool.mjs')];
  const user = ['unshare', `--map-user=${uid}`, `--map-group=${uid}`, 'env', `PATH=${directory}:${PATH}`];
  const child = spawn('unshare', [...onlyLoopback, ...user, ...tool], {
    env: { PATH },
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  const { call, close, kill } = channelTo<Tool>(child);
  const link = await call('deploy', { directory, start: [dialler, '8000'], ...options });
  return {
    call,
    kill,
    link,
    directory,
    dial: (to: string, text = 'hello') =>
      call('get', `http://127.0.0.1:8000/dial?${new URLSearchParams({ to, text })}`),
    unnamed: async () => (await call('unnamed')).map(({ host, port = '-' }) => `${host} ${port}`).sort(),
    stop: async () => expect(await call('stop').finally(close)).toEqual([]),
  };
}

async function deployedForTest(options: Parameters<typeof deployed>[0]) {
  const app = await deployed(options);
  onTestFinished(app.stop);
  return app;
}

describe(
  'a Go program',
  needs(isEquipped, 'user namespaces, and apt-get install golang curl nftables iproute2'),
  () => {
    beforeAll(() => {
      folder = mkdtempSync(join(tmpdir(), 'egress-'));
      dialler = join(folder, 'dialler');
      const env = { ...process.env, CGO_ENABLED: '0', GOTOOLCHAIN: 'local', GOPROXY: 'off' };
      execFileSync('go', ['build', '-o', dialler, join(import.meta.dirname, 'namespace/dialler.go')], { env });
    });
    afterAll(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));

    describe.each([1000, 0])('in a namespace, with uid %i', (uid) => {
      let app: Awaited<ReturnType<typeof deployed>>;
      beforeAll(async () => {
        app = await deployed({ uid, moreRoutes: [{ host: 'same-port.test', port: 8000, to: 8002 }] });
        return app.stop;
      });

      test('keeps its pid, its user and its directory, and counts as guarded', async () => {
        const { pid } = await app.call('process', 'identityOf');
        expect(await app.call('get', 'http://127.0.0.1:8000/self')).toBe(`${pid} ${uid} ${app.directory}`);
        expect(await app.call('unguarded')).toEqual([]);
      });

      test('reaches its routes and ports, with half closes and resets', async () => {
        await app.call('mock', 'late');
        const addresses = {
          pay: ['PAY.test:443', 'same-port.test:8000', '192.0.2.7:443', '[2001:db8::7]:443', '127.0.0.1:8002'],
          files: ['a.b.files.test:80', 'localhost:25'],
          db: [`127.0.0.1:${app.link}`, `[::1]:${app.link}`, 'localhost:5432'],
          late: ['127.0.0.1:8005'],
        };
        for (const [name, all] of Object.entries(addresses)) {
          for (const address of all) {
            expect(await app.dial(address), address).toBe(`${name} heard hello`);
            expect(await app.dial(address, 'reset'), address).toContain('connection reset');
          }
        }
        expect(await app.call('job', ['curl', '-sS', 'http://eu.files.test'])).toBe('files');
      });

      test('meets the refusal of a link, also at a fixed port, which a job gets past', async () => {
        await app.call('refuse');
        expect(await app.dial(`127.0.0.1:${app.link}`)).toContain('connection refused');
        expect(await app.dial('127.0.0.1:5432')).not.toContain('heard');
        expect(await app.call('job', ['curl', '-sS', 'http://localhost:5432'])).toBe('db');
        await app.call('heal');
        expect(await app.dial(`127.0.0.1:${app.link}`)).toBe('db heard hello');
      });

      test.each(['kill', 'terminate'] as const)(
        'has its port closed after %s, and serves after a start',
        async (end) => {
          await app.call('process', end);
          expect(await app.call('isOpen', 8000)).toBe(false);
          await app.call('process', 'start');
          expect(await app.dial('pay.test:443')).toBe('pay heard hello');
        },
      );

      test('is reached as a second instance', async () => {
        app.call('job', [dialler, '8010']).catch(() => undefined);
        // The two addresses of loopback open one after the other.
        await expect.poll(() => app.call('isOpen', 8010), { interval: 1 }).toBe(true);
        await expect.poll(() => app.call('get', 'http://[::1]:8010/self')).toContain(app.directory);
      });

      test('is refused everywhere else, and each attempt counts at once', async () => {
        const others = ['mail.test:587', 'pay.test:80', '192.0.2.9:8000', '[2001:db8::9]:443', '127.0.0.1:8004'];
        for (const address of others) expect(await app.dial(address), address).toContain('connection refused');
        await expect(app.call('job', ['curl', '-sS', 'http://intranet'])).rejects.toThrow('exit code 7');
        await app.call('job', ['getent', 'ahosts', 'lookup.test', hostname()]);
        expect(await app.unnamed()).toEqual([
          '192.0.2.9 8000',
          '2001:db8::9 443',
          'intranet 80',
          'localhost 8004',
          'lookup.test -',
          'mail.test 587',
          'pay.test 80',
        ]);

        await app.dial('127.0.0.1:8004');
        expect(await app.call('unnamed')).toContainEqual({ node: 'app', host: 'localhost', port: 8004, attempts: 2 });
      });

      test('has its datagrams to other hosts refused and named', async () => {
        for (const host of ['192.0.2.53', '2001:db8::53']) {
          await expect(app.call('job', ['bash', '-c', 'echo >"$0"', `/dev/udp/${host}/53`])).rejects.toThrow(
            'not permitted',
          );
          expect(await app.unnamed()).toContain(`${host} 53`);
        }
      });

      test("finds the run's certificates in the system's bundle", needs(existsSync(BUNDLE), BUNDLE), async () => {
        expect(await app.call('job', ['cat', BUNDLE])).toBe('the certificates of the run');
        expect(readFileSync(BUNDLE, 'utf8')).toContain('BEGIN CERTIFICATE');
      });

      test('is named where it is missing', async () => {
        await expect(app.call('job', ['no-such-program'])).rejects.toThrow('Cannot start no-such-program: ENOENT');
      });
    });

    test('reaches an unnamed address only while calls pass', async () => {
      const { call, dial, unnamed } = await deployedForTest({ passes: true });
      expect(await dial('127.0.0.1:8004')).toContain('connection refused');

      await call('pass', true);
      expect(await dial('127.0.0.1:8004')).toBe('unnamed heard hello');

      await call('pass', false);
      expect(await dial('127.0.0.1:8004')).toContain('connection refused');
      expect(await unnamed()).toEqual(['localhost 8004']);
    });

    test('may dial at a restart what its first start has dialled, and nothing else', async () => {
      const script =
        'if [ -e heard ]; then curl -s 127.0.0.1:8005 >>heard; fi; curl -s 127.0.0.1:8004 >>heard; exec "$0" 8000';
      const { call, dial, directory } = await deployedForTest({ passes: true, start: ['sh', '-c', script, dialler] });
      await call('mock', 'late');

      await call('process', 'kill');
      await call('process', 'start');

      expect(readFileSync(join(directory, 'heard'), 'utf8')).toBe('unnamed'.repeat(2));
      expect(await dial('127.0.0.1:8004')).toContain('connection refused');
    });

    test('has both its routes and a FUSE disk', unless(whyNoFuse()), async () => {
      const { call, dial, directory } = await deployedForTest({ fuseDisks: ['app'] });
      const { pid } = await call('process', 'identityOf');
      expect(await call('get', 'http://127.0.0.1:8000/self')).toBe(`${pid} 1000 ${directory}`);
      expect(readFileSync(`/proc/${pid}/mounts`, 'utf8')).toContain(`${directory}/app fuse`);
      expect(await dial('pay.test:443')).toBe('pay heard hello');
    });

    test('is refused without nft too, where only its lookups are named', async () => {
      const { dial, unnamed } = await deployedForTest({ broken: 'nft' });
      expect(await dial('pay.test:443')).toBe('pay heard hello');
      expect(await dial('mail.test:587')).toContain('no such host');
      expect(await dial('192.0.2.9:8000')).toContain('unreachable');
      expect(await dial('127.0.0.1:8004')).toContain('connection refused');
      expect(await unnamed()).toEqual(['mail.test -']);
    });

    test('leaves no process when the tool is killed', async () => {
      const { kill, directory } = await deployed();
      const left = () => processesMarked(markOf({ runId: 'egress', directory, state: join(directory, 'state') }));
      expect(left()).not.toEqual([]);
      await kill();
      await expect.poll(left).toEqual([]);
    });

    test('is unguarded without namespaces, unlike its shell and an idle helper beside a guarded process', async () => {
      const script = 'sleep 60 & sleep 60 & echo "{\\"pid\\":$!}" >egress.jsonl; "$0" 8000; true';
      const { call } = await deployedForTest({ broken: 'unshare', start: ['sh', '-c', script, dialler] });
      const why = expect.stringContaining('cannot set up a network namespace');
      expect(await call('unguarded')).toEqual([{ node: 'app', program: 'dialler', why }]);
    });

    test('has only its outgoing connections to unnamed addresses reported where nothing refuses', async () => {
      const { call, dial, link } = await deployedForTest({ refuses: false });
      for (const port of [link, 8000, 8004, 8004]) await dial(`127.0.0.1:${port}`, 'hold');
      expect(await call('unnamed')).toEqual([{ node: 'app', host: 'localhost', port: 8004, attempts: 1 }]);
      expect(await call('unguarded')).toEqual([]);
    });
  },
);
