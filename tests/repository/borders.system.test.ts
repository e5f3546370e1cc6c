import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import configuration, { floors, sourceOf } from '../../.dependency-cruiser.mjs';
import { placesOf, referencesOf, root, workspaces } from '../workspaces.ts';

const cruiser = join(root, 'node_modules/dependency-cruiser/bin/dependency-cruiser.mjs');

interface Cruise {
  readonly modules: readonly {
    readonly source: string;
    readonly dependencies: readonly { readonly resolved: string }[];
  }[];
  readonly summary: {
    readonly violations: readonly { readonly from: string; readonly rule: { readonly name: string } }[];
  };
}

function cruise(directory: string): Cruise {
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [cruiser, '--config', join(root, '.dependency-cruiser.mjs'), '--output-type', 'json', 'packages'],
    { cwd: directory, encoding: 'utf8', maxBuffer: 256 * 1024 * 1024 },
  );
  expect(stderr).toBe('');
  return JSON.parse(stdout) as Cruise;
}

let here: Cruise;
let planted: string;
let found: Cruise['summary']['violations'];

beforeAll(() => {
  planted = mkdtempSync(join(tmpdir(), 'qflow-borders-'));
  here = cruise(root);
  plant();
  found = cruise(planted).summary.violations;
});
afterAll(() => rmSync(planted, { recursive: true, force: true }));

test('the check sees every source and finds no forbidden import', () => {
  const sources = readdirSync(join(root, 'packages'), { recursive: true, encoding: 'utf8' })
    .map((path) => join('packages', path))
    .filter((path) => /^packages\/[^/]+\/[^/]+\/src\/.+\.ts$/.test(path) && !path.includes('/fixtures/'));
  const { modules, summary } = here;
  const seen = new Set(modules.map(({ source }) => source));

  expect(sources.length).toBeGreaterThan(100);
  expect(sources.filter((path) => !seen.has(path))).toEqual([]);
  expect(summary.violations.map(({ from, rule }) => `${rule.name}: ${from}`)).toEqual([]);
});

/** Package → the packages that it imports, tests apart. */
function importedPackages(): Record<string, string[]> {
  const packageOf = (path: string) => /^packages\/([^/]+\/[^/]+)\/src\//.exec(path)?.[1];
  const isForTests = (path: string) => /\.test\.ts$|\/(compliance|testing)\//.test(path);

  const imported: Record<string, Set<string>> = {};
  for (const { source, dependencies } of here.modules) {
    const from = packageOf(source);
    if (from === undefined || isForTests(source)) continue;
    imported[from] ??= new Set();
    for (const { resolved } of dependencies) {
      const to = packageOf(resolved);
      if (to !== undefined && to !== from) imported[from].add(to);
    }
  }
  return Object.fromEntries(Object.entries(imported).map(([name, names]) => [name, [...names].sort()]));
}

test('each package lists the packages that it imports, and no other', () => {
  const imported = importedPackages();
  const listed = workspaces
    .filter(({ place }) => place in imported)
    .map(({ place, manifest }) => [place, placesOf(Object.keys(manifest.dependencies ?? {}))]);

  expect(Object.fromEntries(listed)).toEqual(imported);
});

test('each package is built after those that it imports', () => {
  const unbuilt = Object.entries(importedPackages()).flatMap(([place, others]) => {
    const references = referencesOf(place);
    return others.filter((other) => !references.includes(other)).map((other) => `${place} → ${other}`);
  });

  expect(unbuilt).toEqual([]);
});

/** The first folder of each floor imports the next folder that is beside or above it. */
const floorBreaches = Object.fromEntries(
  Object.entries<string[][]>(floors).flatMap(([place, all]) =>
    all.flatMap((folders, floor) => {
      const [folder, next] = all.slice(floor).flat();
      if (next === undefined) return [];
      const files = {
        [`${sourceOf(place)}/${folder}/up.ts`]: `export * from '../${next}/higher.ts';`,
        [`${sourceOf(place)}/${next}/higher.ts`]: '',
      };
      return [[`floor-of-${place.replaceAll('/', '-')}-${folders.join('-')}`, files]];
    }),
  ),
);

/** Rule → a file with one import that the rule forbids, and the files that it needs. */
const breaches: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'border-of-world-ports': { 'world/ports/src/breach.ts': "export * from '@qflow/engine';" },
  'border-of-world-links': { 'world/links/src/breach.ts': "export * from '@qflow/engine';" },
  'border-of-world-simulation': { 'world/simulation/src/breach.ts': "export * from '@qflow/engine';" },
  'border-of-qflow-sandbox': { 'qflow/sandbox/src/breach.ts': "export * from '@qflow/engine';" },
  'border-of-qflow-engine': { 'qflow/engine/src/breach.ts': "export * from '@qflow/simulation';" },
  'border-of-qflow-node': { 'qflow/node/src/breach.ts': "export * from '@qflow/core';" },
  'border-of-qflow-plugin': { 'qflow/plugin/src/breach.ts': "export * from '@qflow/environments';" },
  'border-of-chaos-checkers': { 'chaos/checkers/src/breach.ts': "export * from '@qflow/core';" },
  'border-of-chaos-core': { 'chaos/core/src/breach.ts': "export * from '@qflow/environments';" },
  'border-of-chaos-environments': { 'chaos/environments/src/breach.ts': "export * from '@qflow/targets';" },
  'border-of-chaos-outside': { 'chaos/outside/src/breach.ts': "export * from '@qflow/adapters';" },
  'border-of-chaos-adapters': { 'chaos/adapters/src/breach.ts': "export * from '@qflow/core';" },
  'border-of-chaos-systems': {
    'chaos/systems/src/breach.ts': "export * from '@qflow/environments';",
  },
  'border-of-qflow-target': { 'qflow/target/src/breach.ts': "export * from '@qflow/environments';" },
  'border-of-chaos-suites': { 'chaos/suites/src/breach.ts': "export * from '@qflow/plugin';" },
  'border-of-chaos-report': { 'chaos/report/src/breach.ts': "export * from '@qflow/checkers';" },
  'border-of-chaos-host': { 'chaos/host/src/breach.ts': "export * from '@qflow/environments';" },
  'border-of-chaos-kubernetes': { 'chaos/kubernetes/src/breach.ts': "export * from '@qflow/compose';" },
  'border-of-chaos-compose': { 'chaos/compose/src/breach.ts': "export * from '@qflow/runner';" },
  'border-of-chaos-protocols': { 'chaos/protocols/src/breach.ts': "export * from '@qflow/environments';" },
  'proxies-load-no-driver': {
    'chaos/protocols/src/index.ts': "export * from './redis/reader.ts';",
    'chaos/protocols/src/redis/reader.ts': 'export const reader = 1;',
  },
  'border-of-chaos-calls': { 'chaos/calls/src/breach.ts': "export * from '@qflow/environments';" },
  'border-of-chaos-runner': { 'chaos/runner/src/breach.ts': "export * from '@qflow/search';" },
  'help-loads-little': { 'chaos/runner/src/secrets/index.ts': "export * from '@qflow/core';" },
  'platforms-are-plugins': { 'chaos/runner/src/by-name.ts': "export * from '@qflow/kubernetes';" },
  'border-of-chaos-search': { 'chaos/search/src/breach.ts': "export * from '@qflow/kubernetes';" },
  'border-of-chaos-serve': { 'chaos/serve/src/breach.ts': "export * from '@qflow/search';" },
  'border-of-chaos-command': { 'chaos/command/src/breach.ts': "export * from '@qflow/testkit';" },
  'border-of-qflow-testkit': { 'qflow/testkit/src/breach.ts': "export * from '@qflow/report';" },

  'libraries-of-world-ports': { 'world/ports/src/library.ts': "export * from 'zod';" },
  'libraries-of-world-links': { 'world/links/src/library.ts': "export * from 'zod';" },
  'libraries-of-world-simulation': { 'world/simulation/src/library.ts': "export * from 'zod';" },
  'libraries-of-qflow-sandbox': { 'qflow/sandbox/src/library.ts': "export * from 'zod';" },
  'libraries-of-qflow-engine': { 'qflow/engine/src/library.ts': "export * from 'zod';" },
  'libraries-of-chaos-checkers': { 'chaos/checkers/src/library.ts': "export * from 'zod';" },
  'libraries-of-qflow-plugin': { 'qflow/plugin/src/library.ts': "export type * from 'yaml';" },
  'libraries-of-chaos-core': { 'chaos/core/src/library.ts': "export type * from 'yaml';" },
  'libraries-of-chaos-suites': { 'chaos/suites/src/library.ts': "export type * from 'yaml';" },

  ...floorBreaches,

  'pure-without-platform': { 'qflow/engine/src/platform.ts': "export * from 'node:fs';" },
  'packages-meet-at-index': {
    'chaos/core/src/inside.ts': "export * from '../../checkers/src/inner.ts';",
    'chaos/checkers/src/inner.ts': '',
  },
  'packages-meet-by-name': { 'chaos/core/src/path.ts': "export * from '../../checkers/src/index.ts';" },
  'host-libraries-at-the-host': { 'qflow/target/src/wire.ts': "export * from 'libp2p';" },
  'what-ships-harms-nothing': {
    'qflow/node/src/main.ts': "export * from './command.ts';",
    'qflow/node/src/command.ts': "export * from '@qflow/targets';",
  },
  'environments-are-strangers': {
    'chaos/environments/src/processes/other.ts': "export * from '../namespaces/thing.ts';",
    'chaos/environments/src/namespaces/thing.ts': '',
  },
  'names-decide-no-level': {
    'chaos/calls/src/judge/by-name.ts': "export * from '../instruments/effects/guesses.ts';",
    'chaos/calls/src/instruments/effects/guesses.ts': '',
  },
  'only-the-judge-makes-notes': {
    'chaos/calls/src/kinds/own-note.ts': "export * from '../judge/notes.ts';",
    'chaos/calls/src/judge/notes.ts': '',
  },
  'targets-are-strangers': {
    'qflow/target/src/qflow/other.ts': "export * from '../etcd/thing.ts';",
    'qflow/target/src/etcd/thing.ts': '',
  },
  'experiments-are-strangers': {
    'chaos/suites/src/nodes/one.ts': "export * from './two.ts';",
    'chaos/suites/src/nodes/two.ts': '',
  },
  'tests-are-not-shipped': {
    'chaos/report/src/shipped.ts': "export * from './shipped.test.ts';",
    'chaos/report/src/shipped.test.ts': '',
  },
  'no-cycles': {
    'qflow/engine/src/hen.ts': "export * from './egg.ts';",
    'qflow/engine/src/egg.ts': "export * from './hen.ts';",
  },
  'no-orphans': { 'qflow/engine/src/alone.ts': 'export const alone = true;' },
  'imports-exist': { 'qflow/engine/src/gap.ts': "export * from './nowhere.ts';" },
};

/** Imports that look alike and are allowed: a rule that forbids everything would pass the test above. */
const allowed: Readonly<Record<string, string>> = {
  'chaos/environments/src/processes/allowed.ts': "export * from '../deployment/allowed.ts';",
  'chaos/environments/src/deployment/allowed.ts': "export * from 'node:fs';\nexport * from '@qflow/core';",
  'chaos/core/src/allowed.ts': "export * from 'zod';\nexport * from '@qflow/checkers';",
  'chaos/core/src/run/down.ts': "export * from './beside.ts';\nexport * from '../faults/higher.ts';",
  'chaos/core/src/faults/higher.ts': '',
  'chaos/core/src/run/beside.ts': '',
  'chaos/core/src/allowed.test.ts':
    "export * from 'vitest';\nexport * from 'node:fs';\nexport * from '@qflow/testkit';",
  'chaos/checkers/src/command/allowed.ts': "export * from 'node:fs';",
  'chaos/command/src/allowed.ts':
    "export * from '@qflow/core';\nexport async function one() { await using two = await import('@qflow/suites'); return two; }",
  'qflow/node/src/allowed.ts': "export * from 'libp2p';\nexport * from '@qflow/engine';",
  'chaos/suites/src/nodes/three.ts': "export * from '../checks/shared.ts';",
  'chaos/suites/src/checks/shared.ts': '',
  'chaos/suites/src/nodes/index.ts': "export * from './two.ts';",
};

/** A workspace like this one, with the same packages, that holds nothing but breaches and allowed imports. */
function plant(): void {
  mkdirSync(join(planted, 'node_modules/@qflow'), { recursive: true });
  for (const library of ['zod', 'yaml', 'libp2p', 'vitest']) {
    write(`../node_modules/${library}/package.json`, JSON.stringify({ name: library, main: 'index.js' }));
    write(`../node_modules/${library}/index.js`, '');
  }
  for (const { place, manifest } of workspaces) {
    const exports = { '.': { source: './src/index.ts', default: './dist/index.js' } };
    write(`${place}/package.json`, JSON.stringify({ name: manifest.name, type: 'module', exports }));
    write(`${place}/src/index.ts`, '');
    symlinkSync(join(planted, 'packages', place), join(planted, 'node_modules', manifest.name));
  }
  for (const files of [...Object.values(breaches), allowed]) {
    for (const [path, content] of Object.entries(files)) write(path, `${content}\n`);
  }
}

function write(path: string, content: string): void {
  const file = join(planted, 'packages', path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, content);
}

test.each(configuration.forbidden.map(({ name }) => name))('%s refuses the import planted against it', (name) => {
  const files = Object.keys(breaches[name] ?? {}).map((path) => `packages/${path}`);

  expect(files, 'a rule without a planted breach').not.toEqual([]);
  expect(found.filter(({ from, rule }) => files.includes(from) && rule.name === name)).not.toEqual([]);
});

test('what the table allows is not refused', () => {
  const files = Object.keys(allowed).map((path) => `packages/${path}`);

  expect(found.filter(({ from, rule }) => files.includes(from) && rule.name !== 'no-orphans')).toEqual([]);
});
