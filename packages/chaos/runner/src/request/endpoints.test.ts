import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { applicationOf } from '@qflow/systems';
import { expect, onTestFinished, test } from 'vitest';
import { stringify } from 'yaml';
import { catalogues } from '../plugins/catalogues.ts';
import type { RunFlags } from '../terminal/run-flags.ts';
import { resolveRequest } from './request.ts';
import { dealt } from './shard.ts';

const usual = { start: 'node server.js {port} {db}', services: { db: 'postgres' }, traffic: 'node e2e.js {url}' };
const outside = (url: string) => ({ services: { db: { url } } });

function requestOf(keys: object, names: string[] = [], flags: RunFlags = {}, top = {}) {
  const workingDirectory = mkdtempSync(join(tmpdir(), 'endpoints-'));
  onTestFinished(() => rmSync(workingDirectory, { recursive: true }));
  writeFileSync(join(workingDirectory, 'chaos.yaml'), stringify({ target: { ...usual, ...keys }, ...top }));
  const environment = { PATH: process.env.PATH };
  return resolveRequest(names, { config: 'chaos.yaml', ...flags }, { environment, workingDirectory }, catalogues());
}

test.each([
  [{}, [], {}, ['races+calls/traffic']],
  [{}, ['calls'], {}, ['calls/traffic']],
  [{}, ['races', 'calls'], { case: 'a-b', jobs: '2' }, ['races+calls/traffic']],
  [{}, ['races+calls/traffic@1-of-2'], {}, ['races+calls/traffic']],
  [{}, ['races'], { jobs: '2', shard: '2/2', seed: '1' }, ['races/traffic@2-of-4', 'races/traffic@4-of-4']],
  [{ operations: { traffic: { write: 'POST /a' } } }, ['races'], {}, ['races/traffic', 'races/traffic-1']],
  [{ operations: { order: { write: 'POST /a' } } }, [], { endpoint: ['POST /b'] }, ['races+calls/traffic']],
])('traffic with %j, the names %j and the flags %j runs %j', async (keys, names, flags, ids) => {
  const { experiments, shard } = await requestOf(keys, names, flags);

  expect(dealt(experiments, shard).map(({ name }) => name)).toEqual(ids);
});

test.each([['node a.js\nnode b.js\n'], [{ run: 'node a.js\nnode b.js\n' }]])(
  'each line of %j is a command',
  async (traffic) => {
    const { application } = applicationOf((await requestOf({ traffic })).target)!;

    expect(application.requests.traffic!.run).toEqual([
      ['node', 'a.js'],
      ['node', 'b.js'],
    ]);
  },
);

test.each([
  ['the run has not created db', outside('postgresql://127.0.0.1:1/test')],
  [
    'the run has not created db',
    { ...outside('rediss://127.0.0.1:1'), traffic: { run: 'manual', repeatCallsTo: ['db'] } },
  ],
  ['consent with "repeatCallsTo: [db]"', outside('http://127.0.0.1:1')],
  [
    'this system runs already',
    { start: undefined, services: undefined, nodes: [{ url: 'http://127.0.0.1:1', pid: process.pid }] },
  ],
  ['{uri} stands for nothing', { traffic: 'node e2e.js --base={uri}' }],
  ['traffic.openapi: there is no such file', { traffic: { run: 'manual', openapi: 'missing.json' } }],
  ['traffic.run', { traffic: { port: 8888 } }],
])('a file is refused before anything starts: %s', (line, keys) => expect(requestOf(keys)).rejects.toThrow(line));

test('consent admits a service that stores nothing', async () => {
  const { experiments } = await requestOf({
    ...outside('http://127.0.0.1:1'),
    traffic: { run: 'manual', repeatCallsTo: ['db'] },
  });

  expect(experiments).toHaveLength(1);
});

test('production refuses traffic, even where it allows writes', () =>
  expect(requestOf({}, [], {}, { production: true, safety: { allowWrites: true } })).rejects.toThrow(
    'production refuses it',
  ));

test.each([
  ['at-most-once', ['races+calls/traffic']],
  ['lives', ['races/traffic', 'calls/traffic']],
])('accepting %s in calls hides no failure of races', async (check, ids) => {
  const { experiments } = await requestOf({}, [], {}, { accept: [{ check, in: 'calls', why: 'known' }] });

  expect(experiments.map(({ name }) => name)).toEqual(ids);
});
