import { expect, test } from 'vitest';
import { libraryAmong } from './library.ts';

const framesOf = (...places: readonly string[]) =>
  places.map((place) => {
    const [path = '', name] = place.split(' ');
    return { file: `/app/${path.endsWith('.py') ? 'site-packages' : 'node_modules'}/${path}`, function: name, line: 1 };
  });

test.each([
  ['django', ['psycopg/cursor.py', 'django/db/backends/utils.py', 'django/db/models/query.py get']],
  ['sqlalchemy', ['sqlalchemy/orm/query.py one', 'flask_sqlalchemy/query.py one_or_404']],
  ['prisma', ['pg/lib/client.js', '@prisma/adapter-pg/dist/index.mjs', '@prisma/client/runtime/client.js']],
  ['typeorm', ['typeorm/PostgresQueryRunner.js query', 'typeorm/EntityManager.js find']],
  ['drizzle', ['pg/lib/client.js', 'drizzle-orm/query-promise.js then']],
  ['knex', ['pg/lib/client.js', 'knex/lib/execution/runner.js query']],
])('names %s', (library, places) => {
  expect(libraryAmong(framesOf(...places))).toBe(library);
});

test.each([
  ['a driver alone', ['pg/lib/client.js query']],
  ["Django's cursor", ['django/db/backends/utils.py execute']],
  ["Django's raw()", ['django/db/models/sql/query.py _execute_query', 'django/db/models/query.py __iter__']],
  ["Sequelize's query()", ['sequelize/lib/dialects/postgres/query.js run', 'sequelize/lib/sequelize.js query']],
  ['another mapper above Knex', ['knex/lib/execution/runner.js', '@mikro-orm/core/EntityManager.js find']],
])('takes %s for SQL', (_, places) => {
  expect(libraryAmong(framesOf(...places))).toBe('sql');
});
