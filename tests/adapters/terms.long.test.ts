import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { DataLibrary } from '@qflow/core';
import { expect, test, vi } from 'vitest';
import { terms } from '../../packages/chaos/calls/src/fixes/terms.ts';
import { applyFixes } from './apply-fix.ts';
import { modulesOf, type PackageSet } from './node/packages.ts';
import { copyOf, type Project } from './project.ts';
import { project } from './python/environments.ts';

vi.setConfig({ testTimeout: 600_000 });

interface Example {
  project(): Promise<Project>;
  /** A pattern for its sources. */
  readonly files: string;
  /** Its routes that also get the suite `calls`. */
  readonly faults?: string;
  /** The arguments of Prisma that generate its client. */
  readonly generate?: readonly string[];
}

function inNode(file: string, set: PackageSet = 'mappers', stores = 'postgres'): Example {
  const project = async () => ({
    folder: join(import.meta.dirname, 'node/fixes'),
    command: ['node', ...(file.endsWith('.ts') ? ['--import', 'tsx'] : []), '--test', 'routes.spec.js'],
    stores,
    modules: await modulesOf(set),
    variables: { LIBRARY: file },
  });
  return { project, files: file.replace('routes.js', '*.{js,prisma}') };
}

const inPython = (files: string, command: string, store = 'postgres'): Example => ({
  project: () => project('terms', 'newest', command, store),
  files,
});

const examples: Record<DataLibrary, Example> = {
  django: inPython('shop/*.py', 'django test shop --settings=settings'),
  sqlalchemy: { ...inPython('alchemy.py', 'pytest test_alchemy.py'), faults: 'POST /order' },
  sql: inPython('plain.py', 'pytest test_plain.py'),
  prisma: { ...inNode('prisma/routes.js', 'libraries'), generate: ['generate', '--schema', 'schema.prisma'] },
  'prisma-8': { ...inNode('prisma-8/routes.js', 'prisma8'), generate: ['contract', 'emit'] },
  typeorm: inNode('typeorm.ts'),
  sequelize: inNode('sequelize.js'),
  drizzle: inNode('drizzle.js'),
  knex: inNode('knex.js'),
  mongoose: inNode('mongoose.js', 'mappers', 'mongodb'),
  'mongodb-driver': inNode('mongodb.js', 'mappers', 'mongodb'),
};

/** Prisma would otherwise download an engine that its client does not need, look for updates, and report its use. */
const OFFLINE = { PRISMA_SCHEMA_ENGINE_BINARY: '/bin/false', CHECKPOINT_DISABLE: '1', DO_NOT_TRACK: '1' };

/** Applies all fixes of an example, and expects that its tests, its cases and `again` then pass. Gives the rows that it has used. */
async function rowsAppliedIn(library: DataLibrary, { project, files, faults, generate }: Example) {
  const { cwd, run, again } = copyOf(await project());
  const options = { cwd: join(cwd, library), env: { ...process.env, ...OFFLINE }, stdio: 'pipe' } as const;
  async function runAll() {
    if (generate) execFileSync(join(cwd, 'node_modules/.bin/prisma'), generate, options);
    return [await run('races'), ...(faults ? [await run('calls', '--endpoint', faults)] : [])];
  }

  const before = await runAll();
  const failures = before.flatMap((one) => one.failures);
  expect(before[0]!.status, before[0]!.said).toBe(1);
  expect(
    failures.filter(({ fix }) => fix === undefined).map(({ title }) => title),
    before[0]!.said,
  ).toEqual([]);
  const all = failures.flatMap(({ fix }) => fix!.changes);
  const changes = [...new Map(all.map((one) => [JSON.stringify(one), one])).values()];
  applyFixes(cwd, changes, files);

  for (const { status, said } of [...(await runAll()), again(failures[0]!.id)]) expect(status, said).toBe(0);
  return [...new Set(changes.map((one) => `${one.library} ${one.kind}: ${one.form}`))].sort();
}

test.each(Object.keys(examples) as DataLibrary[])('each term of %s works as it is printed', async (library) => {
  const rows = terms.filter((one) => one.library === library).map(({ kind, form }) => `${library} ${kind}: ${form}`);

  expect(await rowsAppliedIn(library, examples[library])).toEqual(rows.sort());
});

test("the terms of SQLAlchemy work on MySQL, also after an earlier read has fixed InnoDB's snapshot", async () => {
  const example = inPython('alchemy.py', 'pytest test_alchemy.py -k race', 'mysql');

  expect(await rowsAppliedIn('sqlalchemy', example)).toContain('sqlalchemy lock: own query');
});
