// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose writes its variables so.
import { expect, test } from 'vitest';
import { initialized } from '../testing/initialized.ts';
import { extensionsOf, imagesInComposeFile } from './store-images.ts';

test.each([
  [{ 'requirements.txt': 'flask\npgvector' }, ['vector']],
  [{ 'requirements.txt': 'flask\nGeoAlchemy2' }, ['postgis']],
  [{ 'package.json': { dependencies: { express: '5', pgvector: '0.2' } } }, ['vector']],
  [{ 'compose.yaml': 'services: { db: { image: "postgis/postgis:16-3.4" } }' }, ['postgis']],
  [{ 'shop/settings.py': 'ENGINE = "django.contrib.gis.db.backends.postgis"' }, ['postgis']],
  [{ 'prisma/migrations/1/migration.sql': 'CREATE EXTENSION IF NOT EXISTS "uuid-ossp";' }, ['uuid-ossp']],
  [{ 'alembic/versions/a.py': 'op.execute("create extension Vector")' }, ['vector']],
  [{ 'schema.sql': 'create extension timescaledb cascade;' }, ['timescaledb']],
  [{ 'tests/conftest.py': "db.execute('create extension vector')" }, ['vector']],
  [{ 'schema.sql': '-- We create extension tables below.' }, []],
])('a project shows its extensions of PostgreSQL: %j', async (files, extensions) => {
  const { project } = await initialized(files);

  expect(extensionsOf(project)).toEqual(extensions);
});

test.each([
  ['{ image: "registry.example:5000/team/postgres:16" }', {}, 'registry.example:5000/team/postgres:16'],
  ['{ image: "postgres:${PG:-15}-alpine" }', {}, 'postgres:15-alpine'],
  ['{ image: "postgres:${PG:-15}" }', { PG: '17' }, 'postgres:17'],
  ['{ image: "postgres:$OF_FILE" }', {}, 'postgres:14'],
  ['{ image: "postgres:${PG}" }', {}, undefined],
  ['{ image: postgres, build: ./db }', {}, undefined],
  ['{ image: redis }', {}, undefined],
])('the service %s with %j gives PostgreSQL the image %s', async (service, shell, image) => {
  const { project } = await initialized({ 'compose.yaml': `services: { db: ${service} }`, '.env': 'OF_FILE=14' });

  expect(imagesInComposeFile(project, 'postgres', shell)[0]?.name).toBe(image);
});
