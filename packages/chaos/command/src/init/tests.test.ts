import { writtenSystemSchema } from '@qflow/systems';
import { expect, test } from 'vitest';
import { initialized } from '../testing/initialized.ts';
import { targetOfTests } from './tests.ts';

const django = { 'manage.py': 'import django', 'requirements.txt': 'django\nmysqlclient\nredis' };
const express = (more: object) => ({
  'package.json': { scripts: { test: 'jest' }, dependencies: { express: '5', pg: '8', ...more } },
});

test.each([
  [django, { db: 'mysql', redis: 'redis' }, 'python3 manage.py test'],
  [{ 'requirements.txt': 'flask\npsycopg\npytest' }, { db: 'postgres' }, 'python3 -m pytest'],
  [express({ supertest: '7' }), { db: 'postgres' }, 'npm test'],
  [express({}), { db: 'postgres' }, undefined],
])('a project shows its stores, and init proposes its tests where they fit: %#', async (files, services, command) => {
  const { project, out } = await initialized(files);

  expect(targetOfTests(project, ['make', 'test']).services).toEqual(services);
  expect(/qflow-chaos test -- (.*)/.exec(out)?.[1]).toBe(command);
});

const toml = (...lines: readonly string[]) => ({
  'pyproject.toml': ['[project]', 'dependencies = ["flask", "psycopg"]', ...lines].join('\n'),
});

test.each([
  [toml('[dependency-groups]', 'sources = [', '  "pymongo[srv]==4",', ']', 'dev = ["redis"]'), 'postgres,redis'],
  [toml('[project.optional-dependencies]', 'mongo = ["pymongo"]', 'cache = ["redis"]'), 'postgres'],
  [toml('[tool.poetry.group.more.dependencies]', 'motor = "3"'), 'postgres'],
  [toml('[tool.poetry.dependencies]', 'motor = { version = "3", optional = true }', 'redis = "5"'), 'postgres,redis'],
  [toml('[[tool.mypy.overrides]]', 'module = ["pymongo"]'), 'postgres'],
  [{ 'requirements.txt': 'psycopg', 'requirements_all_ds.txt': 'pymongo' }, 'postgres'],
  [
    { 'setup.py': 'setup(extras_require={"pg": ["psycopg"], "mongo": ["motor"], "test": ["redis"]})' },
    'postgres,redis',
  ],
  [{ 'setup.cfg': '[options.extras_require]\nmongo =\n  pymongo' }, 'mongodb'],
])('an optional driver starts a store only for want of a database: %#', async (files, expected) => {
  const { project } = await initialized(files);

  expect(Object.values(targetOfTests(project, ['pytest']).services).join()).toBe(expected);
  expect(targetOfTests(project, ['pytest'], ['mongodb']).services).toEqual({ mongo: 'mongodb' });
});

test.each([
  [['go', 'test'], undefined, 'record your tests as "traffic"'],
  [['pytest'], ['sqlite'], 'known are postgres, mysql, mongodb, redis'],
  [['pytest'], ['postgres=--privileged'], 'name a Docker image'],
  [['pytest'], undefined, 'as in --with postgres'],
  [['pytest'], undefined, 'SQLite as the production database is not supported'],
])('%j with %j gets one line', async (command, stores, message) => {
  const { project } = await initialized({ 'requirements.txt': 'flask' });

  expect(() => targetOfTests(project, command, stores)).toThrow(message);
});

test.each([
  [{}, undefined],
  [{ start: 'node server.js {port}' }, 'start'],
  [{ before: 'npm run migrate' }, 'before'],
  [{ services: {} }, 'tests'],
  [{ services: { db: { url: 'postgresql://127.0.0.1/dev' } } }, 'services.db'],
  [{ services: { db: { preset: 'postgres', image: 'postgres:17' } } }, undefined],
  [{ services: { db: { preset: 'postgres', image: '-v' } } }, 'services.db.image'],
  [{ services: { db: 'postgres', mail: { preset: 'smtp', image: 'mail' } } }, 'services.mail.image'],
  [
    {
      tests: undefined,
      start: 'node server.js {port}',
      traffic: 'npm test',
      services: { db: { preset: 'postgres', image: 'postgres' } },
    },
    'services.db.image',
  ],
  [{ tests: { run: 'pytest', env: { URL: '{bd}' } } }, 'tests.env.URL'],
])('a file with tests and %j is wrong at %s', (keys, path) => {
  const { error } = writtenSystemSchema.safeParse({ services: { db: 'postgres' }, tests: 'pytest', ...keys });

  expect(error?.issues[0]?.path.join('.')).toBe(path);
});
