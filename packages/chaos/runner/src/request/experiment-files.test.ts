import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fitted } from '@qflow/core';
import { afterAll, describe, expect, test } from 'vitest';
import { catalogues } from '../plugins/catalogues.ts';
import { resolveRequest } from './request.ts';

const workingDirectory = mkdtempSync(join(tmpdir(), 'experiment-files-'));
afterAll(() => rmSync(workingDirectory, { recursive: true }));

const write = (name: string, content: object) => writeFileSync(join(workingDirectory, name), JSON.stringify(content));
writeFileSync(
  join(workingDirectory, 'plugin.mjs'),
  `const target = { name: 'five', version: '1', size: 5, workloads: ['register'], tolerance: () => 2, prepare: async () => ({}) };
  export default { name: 'five', targets: { five: () => target } };`,
);

const store = { nodes: 5, start: 'node s.mjs {port}', read: 'GET /{key}', write: 'PUT /{key} {value}' };
const regions = (...sizes: number[]) => ({ nodes: 'all', fault: { partition: { shape: { regions: sizes } } } });

async function sizeOf(file: object, names: string[] = []) {
  write('c.yaml', { plugins: ['./plugin.mjs'], ...file });
  const io = { workingDirectory, environment: {} };
  const { experiments, target } = await resolveRequest(names, { config: 'c.yaml' }, io, catalogues());
  const fit = fitted(experiments[0]!, { target, environment: { name: 'namespaces', offers: needs } });
  return typeof fit === 'string' ? fit : fit.cluster.nodes;
}
const needs = ['links.cut', 'processes.kill', 'processes.restart'];
const written = (entry: object, fields: object = {}) => ({
  name: 'a/b',
  timeline: [entry],
  checks: ['linearizable'],
  ...fields,
});

function inOwnFile(target: unknown, experiment: object) {
  write('one.yaml', experiment);
  return sizeOf({ target }, ['one.yaml']);
}

describe.each<[string, (entry: object) => Promise<unknown>]>([
  ['a described store', (entry) => sizeOf({ target: store, experiments: [written(entry)] })],
  ['a store, in spite of "nodes"', (entry) => sizeOf({ target: store, experiments: [written(entry, { nodes: 3 })] })],
  ['a preset', (entry) => sizeOf({ target: { preset: 'etcd', nodes: 5 }, experiments: [written(entry)] })],
  ["a plugin's target", (entry) => sizeOf({ target: 'five', experiments: [written(entry)] })],
  ['a store, in a file of its own', (entry) => inOwnFile(store, written(entry))],
  [
    'a store, extending another',
    (entry) => sizeOf({ target: store, experiments: [written(entry, { extends: 'nodes/leader-failure' })] }),
  ],
  ['a target without a size, by "nodes"', (entry) => sizeOf({ experiments: [written(entry, { nodes: 5 })] })],
])('an experiment for five nodes of %s', (_, sizeWith) => {
  test('may use all of them', async () => {
    expect(await sizeWith(regions(2, 1, 1, 1))).toBe(5);
    expect(await sizeWith({ nodes: ['n3', 'n5'], fault: { partition: { shape: { regions: [1, 1] } } } })).toBe(5);
  });

  test('is refused with its place for a shape of four nodes, and for a sixth node', async () => {
    await expect(sizeWith(regions(2, 2))).rejects.toThrow(
      /^\w+\.yaml:1:\d+: .*timeline\.0: .* are 4, and chosen are 5/,
    );
    await expect(sizeWith({ nodes: ['n6'], fault: 'crash' })).rejects.toThrow(/^\w+\.yaml:1:\d+: .*no n6 among 5/);
  });
});
