import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startMount } from '@qflow/environments';
import { type Figure, quantile } from './figure.ts';
import { command } from './repeated-runs.ts';

const PAIRS = 5;
const root = join(import.meta.dirname, '../..');

/** Runs a command on the disk under test. */
type Wrap = (executable: string, ...words: string[]) => [string, readonly string[]];
/** Resolves with the synced writes a second of one client. */
type Load = (wrap: Wrap, data: string) => Promise<number>;
const stores = join(root, 'tests/storage/stores.py');
const python = '/usr/bin/python3';

const embedded =
  (store: string, ...settings: string[]): Load =>
  async (wrap, data) =>
    Number(execFileSync(...wrap(python, stores, 'rate', store, data, ...settings)));

/** The client reaches the server through a socket beside the data. */
async function served([executable, words]: ReturnType<Wrap>, store: string, url: string): Promise<number> {
  const server = spawn(executable, words, { stdio: 'ignore' });
  const exited = once(server, 'exit');
  try {
    for (let attempt = 1; ; attempt++) {
      await sleep(300);
      try {
        return Number(execFileSync(python, [stores, 'rate', store, url], { stdio: 'pipe' }));
      } catch (error) {
        if (attempt === 20) throw error;
      }
    }
  } finally {
    server.kill('SIGINT');
    await exited;
  }
}

const loads: Readonly<Record<string, Load>> = {
  'Redis, appendfsync always': (wrap, data) => {
    const settings = '--port 0 --appendonly yes --appendfsync always'.split(' ');
    const server = wrap('redis-server', ...settings, '--dir', data, '--unixsocket', `${data}.sock`);
    return served(server, 'redis', `unix://${data}.sock`);
  },
  PostgreSQL: (wrap, data) => {
    const bin = execFileSync('pg_config', ['--bindir'], { encoding: 'utf8' }).trim();
    const run: Wrap = (program, ...words) =>
      wrap('unshare', '--map-user=65534', join(bin, program), '-D', data, ...words);
    const sockets = join(data, '..');
    execFileSync(...run('initdb', '--username=postgres'), { stdio: 'pipe' });
    return served(run('postgres', '-h', '', '-k', sockets), 'postgres', `host=${sockets} user=postgres`);
  },
  'SQLite, WAL, synchronous FULL': embedded('sqlite', 'WAL', 'FULL'),
  'SQLite, DELETE, synchronous EXTRA': embedded('sqlite', 'DELETE', 'EXTRA'),
  'LevelDB, sync': embedded('leveldb', 'sync'),
  'LMDB, writable map': embedded('lmdb', 'sync'),
};

/** The speed of stores on the FUSE disk beside the plain disk, and the duration of the suite `storage`. */
export async function disks(): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const [name, load] of Object.entries(loads)) {
    const [plain, fuse]: [number[], number[]] = [[], []];
    for (let pair = 0; pair < PAIRS; pair++) {
      plain.push(await rateOf(load, false));
      fuse.push(await rateOf(load, true));
    }
    figures.push({
      what: `${name}: FUSE over plain`,
      measured: median(fuse.map((rate, pair) => rate / plain[pair]!)),
      unit: 'times',
      reach: { bound: 0.5, side: 'at least' },
      samples: PAIRS,
      note: `${Math.round(median(fuse))} and ${Math.round(median(plain))} writes a second`,
    });
  }
  return [...figures, await inFolder(suiteDuration)];
}

const median = (values: readonly number[]): number => quantile(values, 0.5);

const rateOf = (load: Load, isMounted: boolean): Promise<number> =>
  inFolder(async (folder) => {
    const directory = join(folder, 'data');
    mkdirSync(directory);
    const mount = isMounted ? await startMount({ directory }) : undefined;
    await mount?.call('set', {});
    const wrap: Wrap = (executable, ...words) => {
      const program = mount?.wrap({ executable, arguments: words });
      return program === undefined ? [executable, words] : [program.executable, program.arguments];
    };
    return load(wrap, directory).finally(() => mount?.kill());
  });

async function suiteDuration(folder: string): Promise<Figure> {
  const startMs = performance.now();
  const config = join(root, 'examples/own-service/mended.yaml');
  execFileSync(process.execPath, [command, 'run', 'storage', '--strict', '--config', config], { cwd: folder });
  const measured = (performance.now() - startMs) / 1_000;
  return { what: 'the suite on mended.mjs', measured, unit: 's', reach: { bound: 90, side: 'at most' }, samples: 1 };
}

function inFolder<Result>(work: (folder: string) => Promise<Result>): Promise<Result> {
  const folder = mkdtempSync(join(tmpdir(), 'bench-disks-'));
  return work(folder).finally(() => rmSync(folder, { recursive: true, force: true }));
}
