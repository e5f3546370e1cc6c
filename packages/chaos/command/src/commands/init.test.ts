import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readConfiguration } from '@qflow/runner';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { init } from './init.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'init-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

const io = () => ({ workingDirectory: directory, out: () => undefined });
const written = (): string => readFileSync(join(directory, 'chaos.yaml'), 'utf8');

test('what it writes can be run, with every line that is commented out', async () => {
  expect(await init('chaos.yaml', io())).toBe(0);

  expect(readConfiguration('chaos.yaml', directory).target).toMatchObject({ read: 'GET /items/{write.id}' });
  const all = written().replace(/^(\s*)# (\w+: )/gm, '$1$2');
  writeFileSync(join(directory, 'all.yaml'), all);
  expect(readConfiguration('all.yaml', directory)).toMatchObject({
    target: { login: expect.any(String), ready: expect.any(String) },
    experiments: ['app', 'startup', 'races', 'races/start', 'calls'],
  });
});

async function proposedFor(manifest: object, file = 'chaos.yaml') {
  writeFileSync(join(directory, 'package.json'), JSON.stringify(manifest));
  await init(file, io());
  return readConfiguration(file, directory).target;
}

test('proposes the services, the migration and the worker of package.json', async () => {
  const scripts = { start: 'node web.js', 'migrate:down': 'x', 'db:migrate': 'x', 'start:worker': 'tsx worker.ts' };

  expect(await proposedFor({ scripts, dependencies: { pg: '8', bullmq: '5', mongoose: '8' } })).toMatchObject({
    start: 'node web.js',
    before: 'npm run db:migrate',
    env: { PORT: '{port}', DATABASE_URL: '{db}', REDIS_URL: '{redis}' },
    services: { db: 'postgres', redis: 'redis', mongo: 'mongodb', worker: 'npm run start:worker' },
  });

  writeFileSync(join(directory, 'all.yaml'), written().replace(/^(\s*)# (\w+: )/gm, '$1$2'));
  expect(readConfiguration('all.yaml', directory).target).toHaveProperty('login');
});

test.each(['next start', 'NODE_ENV=production node a.js', 'node a.js && node b.js'])(
  'leaves "%s" to npm',
  async (start) => {
    expect(await proposedFor({ scripts: { start } })).toMatchObject({ start: 'npm start' });
  },
);

test('a file in another folder points back at the project', async () => {
  mkdirSync(join(directory, 'test'));

  expect(await proposedFor({ scripts: { start: 'node .' } }, 'test/chaos.yaml')).toMatchObject({ directory: '..' });
});

test('a package without a server gets the general template', async () => {
  expect(await proposedFor({ main: 'missing.js', scripts: null })).toMatchObject({ start: './server --port {port}' });
});

test('names the schema of the installed package for editors, or writes one', async () => {
  await init('chaos.yaml', io());
  expect(written()).toContain('# yaml-language-server: $schema=./chaos.schema.json\n');
  expect(JSON.parse(readFileSync(join(directory, 'chaos.schema.json'), 'utf8'))).toHaveProperty('properties.faults');

  mkdirSync(join(directory, 'node_modules/qflow-chaos/dist'), { recursive: true });
  writeFileSync(join(directory, 'node_modules/qflow-chaos/dist/chaos.schema.json'), '{}');
  rmSync(join(directory, 'chaos.yaml'));
  await init('chaos.yaml', io());
  expect(written()).toContain('$schema=./node_modules/qflow-chaos/dist/chaos.schema.json\n');
});

test('changes no file that is there', async () => {
  writeFileSync(join(directory, 'chaos.yaml'), 'mine');

  await expect(init('chaos.yaml', io())).rejects.toThrow('chaos.yaml is there already, and stays as it is');
  expect(written()).toBe('mine');
  await expect(init('chaos.txt', io())).rejects.toThrow('chaos.txt: must be a .yaml file');
});
