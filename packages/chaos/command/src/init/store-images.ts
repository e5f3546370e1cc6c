import { imageName, platformName } from '@qflow/systems';
import { parse } from 'dotenv';
import { composeFileOf } from './compose-file.ts';
import { pythonLibrariesOf } from './frameworks/python.ts';
import { applicationIn } from './hosting.ts';
import { Project } from './project.ts';
import { serverOf } from './servers.ts';

/** The extensions of PostgreSQL that come in a package of their own. `name` matches their images and their client libraries. */
const separateExtensions = [
  { extension: 'vector', image: 'pgvector/pgvector:pg17', name: /^pgvector$/ },
  { extension: 'postgis', image: 'postgis/postgis:17-3.5', name: /^((knex-)?postgis|geoalchemy2)$/ },
  { extension: 'timescaledb', image: 'timescale/timescaledb:latest-pg17', name: /^(django-)?timescaledb$/ },
];

const MOST_SOURCES = 5_000;
const withSchema = /(\.sql|(migrat|alembic|schema|settings|conftest).*\.(py|[cm]?[jt]s))$/i;
/** A statement, an operation of Django, or its backend for PostGIS. */
const creation =
  /create\s+extension\s+(?:if\s+not\s+exists\s+)?\\?"?([\w-]+)(?=[\\"'`;]|\s+(?:with|schema|cascade|version)\b)|CreateExtension\(["']([\w-]+)|gis\.db\.backends\.(postgis)/gi;

/** The extensions of PostgreSQL that the project's files show. */
export function extensionsOf(root: string): readonly string[] {
  const { project, framework } = applicationIn(root);
  const images = composeFileOf(new Project(root))?.services.map(({ image }) => image) ?? [];
  const names = [...framework.libraries, ...pythonLibrariesOf(project), ...images];
  const named = separateExtensions.filter(({ name }) => names.some((one) => name.test(one)));
  const files = [...project.files(withSchema).slice(0, MOST_SOURCES), 'tests/conftest.py'];
  const created = files.flatMap((file) => [...project.text(file).matchAll(creation)]);
  return [
    ...new Set([
      ...named.map(({ extension }) => extension),
      ...created.map((match) => match.slice(1).join('').toLowerCase()),
    ]),
  ];
}

/** The usual image for the first of these extensions that the plain one lacks. */
export const imageWith = (extensions: readonly string[]): string | undefined =>
  separateExtensions.find(({ extension }) => extensions.includes(extension))?.image;

/** The images of a preset's server in the project's Compose file, each with its platform. */
export function imagesInComposeFile(root: string, preset: string, shell: NodeJS.ProcessEnv) {
  const project = new Project(root);
  const variables = { ...parse(project.text('.env')), ...shell };
  const fill = (_: string, braced?: string, fallback = '', bare = ''): string => variables[braced ?? bare] || fallback;
  const filled = (text: string): string => text.replace(/\$\{(\w+)(?::?-([^}]*))?\}|\$(\w+)/g, fill);
  return (composeFileOf(project)?.services ?? [])
    .filter(({ image }) => serverOf(image)?.preset === preset)
    .map(({ reference, platform }) => ({ name: filled(reference), platform: platformName.exec(filled(platform))?.[0] }))
    .filter(({ name }) => imageName.test(name) && !name.endsWith(':'));
}
