import { execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, cpSync, mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { folder } from './tool.ts';

// Times `examples/pytest` with a release, with this build and with Frontrun, in turns.

const ROUNDS = 5;
const FINDING = 'serial-order-52d0fa17';
/** PostgreSQL refuses root. */
const NOBODY = 65_534;

const root = join(folder, '../..');
const release = process.argv[2]!;
const place = mkdtempSync(join(tmpdir(), 'example-speed-'));

/** Frontrun's plugin would slow each start of pytest, so each side has its own packages. */
function projectWith(name: string, ...packages: readonly string[]): string {
  const cwd = join(place, name);
  cpSync(join(root, 'examples/pytest'), cwd, { recursive: true });
  execFileSync('python3', ['-m', 'venv', '.venv'], { cwd });
  execFileSync(join(cwd, '.venv/bin/pip'), ['install', '--quiet', '--requirement', 'requirements.txt', ...packages], {
    cwd,
  });
  return cwd;
}

async function startPostgres() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  const data = mkdtempSync(join(tmpdir(), 'example-store-'));
  const user = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : undefined;
  if (user) chownSync(data, NOBODY, NOBODY);
  const programs = execFileSync('pg_config', ['--bindir'], { encoding: 'utf8' }).trim();
  const control = (...words: readonly string[]) =>
    execFileSync(join(programs, 'pg_ctl'), [...words, '-D', data], { ...user, cwd: '/', stdio: 'ignore' });
  control('initdb', '-o', '--username=postgres --auth=trust');
  control('start', '-o', `-p ${port} -k "" -c fsync=off`);
  return {
    url: `postgres://postgres@127.0.0.1:${port}/postgres`,
    [Symbol.dispose]() {
      control('stop');
      rmSync(data, { recursive: true });
    },
  };
}

/** @throws Error unless it shows the race */
function secondsOf(cwd: string, [program, ...words]: readonly string[], sign: string, variables = {}): number {
  const env = { ...process.env, ...variables, PATH: `${cwd}/.venv/bin:${process.env.PATH}` };
  const beganMs = performance.now();
  const { status, stdout, stderr } = spawnSync(program!, words, { cwd, env, encoding: 'utf8' });
  if (status !== 1 || !stdout.includes(sign))
    throw new Error(`${words.join(' ')} has missed the race: ${stdout}${stderr}`);
  return (performance.now() - beganMs) / 1_000;
}

try {
  const [own, ofFrontrun] = [projectWith('own'), projectWith('frontrun', 'frontrun[sql]==0.8.0')];
  cpSync(join(folder, 'frontrun'), ofFrontrun, { recursive: true });
  using store = await startPostgres();
  const tool = (checkout: string, ...words: readonly string[]) =>
    secondsOf(own, [process.execPath, join(checkout, 'dist/command/qflow-chaos.cjs'), ...words], FINDING);
  const runs = {
    Frontrun: () =>
      secondsOf(ofFrontrun, ['frontrun', 'pytest', 'test_race.py'], 'Race condition', { DATABASE_URL: store.url }),
    'the release': () => tool(release, 'test', '--', 'pytest'),
    'this build': () => tool(root, 'test', '--', 'pytest'),
    again: () => tool(root, 'again', FINDING),
  };
  const rounds = Array.from({ length: ROUNDS }, () => Object.values(runs).map((run) => run()));
  console.log(`| the example | median of ${ROUNDS}: s | least | most |\n| --- | ---: | ---: | ---: |`);
  for (const [at, name] of Object.keys(runs).entries()) {
    const sorted = rounds.map((round) => round[at]!).sort((one, other) => one - other);
    const cells = [sorted[Math.floor(ROUNDS / 2)]!, sorted[0]!, sorted.at(-1)!];
    console.log(`| ${name} | ${cells.map((seconds) => seconds.toFixed(1)).join(' | ')} |`);
  }
} finally {
  rmSync(place, { recursive: true });
}
