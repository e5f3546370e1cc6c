import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { categoriesOf } from '@qflow/core';
import { whyMissing } from '@qflow/systems';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { unless } from '../support/needs.ts';
import { bundledCommand, root } from '../workspaces.ts';

vi.setConfig({ testTimeout: 3_000_000 });

const systems = [
  {
    folder: 'consul',
    program: { name: 'consul', install: 'the package "consul" of conda-forge' },
    suites: { nodes: 10, network: 9, resources: 9, distributed: 6 },
    controlFails: 'linearizable',
  },
  {
    folder: 'kubo',
    program: { name: 'ipfs', install: 'the package "kubo" of conda-forge' },
    suites: { nodes: 1, network: 1, distributed: 2 },
    controlFails: 'blocks-true',
  },
  { folder: 'serf', program: { name: 'go', install: 'Go' }, suites: { distributed: 2 }, controlFails: 'causal-order' },
  { folder: 'yjs', suites: { nodes: 1, network: 1, distributed: 4 }, controlFails: 'documents-merged' },
];

const copy = mkdtempSync(join(tmpdir(), 'clusters-'));
afterAll(() => rmSync(copy, { recursive: true, force: true }));
cpSync(join(root, 'examples/clusters'), copy, { recursive: true });
symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'));

/** The results of one run of a file as it is shipped. */
function resultsOf(folder: string, file: string, ...names: string[]) {
  const out = join(mkdtempSync(join(copy, 'run-')), 'out');
  const { output } = spawnSync(process.execPath, [bundledCommand, 'run', ...names, '--config', file, '--out', out], {
    cwd: join(copy, folder),
    env: { ...process.env, XDG_STATE_HOME: copy },
  });
  const path = join(out, 'result.json');
  if (!existsSync(path)) throw new Error(output.join(''));
  const results = categoriesOf(JSON.parse(readFileSync(path, 'utf8'))).flatMap(({ details }) => details);
  return results.filter(({ verdict }) => verdict !== 'not-runnable');
}

for (const { folder, program, suites, controlFails } of systems) {
  describe(folder, unless(program === undefined ? null : whyMissing(program)), () => {
    test.each(Object.entries(suites))('passes the suite %s, with at least %i experiments', (suite, count) => {
      const results = resultsOf(folder, 'chaos.yaml', suite);

      const others = results.filter(({ verdict }) => verdict !== 'pass');
      expect(others.map(({ id, reason }) => `${id}: ${reason}`)).toEqual([]);
      expect(results.length).toBeGreaterThanOrEqual(count);
    });

    test(`its control fails ${controlFails}`, () => {
      const [result] = resultsOf(folder, 'control.yaml');

      expect(result?.checks.find(({ name }) => name === controlFails)?.verdict, result?.reason).toBe('fail');
    });
  });
}

describe(
  'cometbft',
  unless(whyMissing({ name: 'cometbft', install: 'the Go module github.com/cometbft/cometbft' })),
  () => {
    test('passes the experiments with Byzantine nodes, and shows the evidence of an equivocation', () => {
      const results = resultsOf('cometbft', 'chaos.yaml', 'byzantine', 'network/byzantine-behaviour');

      expect(results.map(({ id, verdict, reason }) => (verdict === 'pass' ? verdict : `${id}: ${reason}`))).toEqual(
        Array(7).fill('pass'),
      );
      expect(results.find(({ id }) => id === 'byzantine/equivocation')?.chain?.evidence[0]?.accused).toBe('n4');
    });

    test.each(['two-twins.yaml', 'two-old-disks.yaml'])('%s forks the chain in four of five runs', (file) => {
      const results = Array.from({ length: 5 }, () => resultsOf('cometbft', 'chaos.yaml', file)[0]);

      expect(results.filter((result) => result?.reason.startsWith('agreement:')).length).toBeGreaterThanOrEqual(4);
    });
  },
);
