import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { needs } from '../support/needs.ts';
import { runSeed } from '../support/seeds.ts';
import { bundledCommand } from '../workspaces.ts';

const options = {
  ...needs(existsSync('/usr/lib/postgresql'), 'PostgreSQL: apt-get install postgresql'),
  timeout: 240_000,
};

const target = {
  start: ['node', '-e', 'http.createServer((_, response) => response.end("ok")).listen(process.env.PORT, "127.0.0.1")'],
  before: 'sleep 1',
  env: { PORT: '{port}', DB: '{db}' },
  services: { db: 'postgres', worker: 'sleep 600' },
  read: 'GET /',
};

const segmentIds = () =>
  readFileSync('/proc/sysvipc/shm', 'utf8')
    .split('\n')
    .map((row) => row.trim().split(/ +/)[1]);

test.for([
  ['initdb runs', 'initdb.err'],
  ['"before" runs', 'before.err'],
  ['PostgreSQL is down', 'SIGKILL: injected'],
  ['PostgreSQL has restarted', 'SIGKILL: healed'],
] as const)('SIGKILL of the tool while %s leaves no process and no shared memory', options, async ([, sign]) => {
  const project = mkdtempSync(join(tmpdir(), 'killed-application-'));
  writeFileSync(join(project, 'chaos.json'), JSON.stringify({ target }));
  const env = { ...runSeed, PATH: process.env.PATH, TMPDIR: project, XDG_STATE_HOME: project, XDG_CACHE_HOME: project };
  const tool = spawn(process.execPath, [bundledCommand, 'run', 'app/db-down', '--config', 'chaos.json', '--verbose'], {
    cwd: project,
    env,
  });
  onTestFinished(() => {
    tool.kill('SIGKILL');
    rmSync(project, { recursive: true, force: true, maxRetries: 5 });
  });
  let output = '';
  tool.stdout.on('data', (text) => {
    output += text;
  });
  const runs = join(project, 'qflow-chaos/runs');
  const segmentOf = (deployment: string) =>
    readFileSync(join(deployment, 'node-2/data/postmaster.pid'), 'utf8').split('\n')[6]!.trim().split(/ +/)[1]!;

  const { deployment, segment } = await vi.waitFor(
    () => {
      const record = readdirSync(runs).find((name) => name.endsWith('.json'))!;
      const { directory } = JSON.parse(readFileSync(join(runs, record), 'utf8'));
      expect(output + readdirSync(join(directory, 'logs'))).toContain(sign);
      const id = segmentOf(directory);
      expect(segmentIds().filter(Boolean)).toContain(id);
      return { deployment: directory, segment: id };
    },
    { timeout: 180_000, interval: 20 },
  );
  tool.kill('SIGKILL');

  const report = () => readFileSync(join(deployment, 'watchdog.jsonl'), 'utf8');
  await expect.poll(report, { timeout: 30_000 }).toContain('"did":"finished","left":[]');
  expect(segmentIds()).not.toContain(segment);
});
