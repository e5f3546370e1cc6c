import { basename } from 'node:path';
import { Misuse } from '@qflow/core';
import { imageName } from '@qflow/systems';
import { composeFileOf } from './compose-file.ts';
import type { Framework } from './frameworks/framework.ts';
import { pythonLibrariesOf } from './frameworks/python.ts';
import { applicationIn, serversOf } from './hosting.ts';
import { optionalLibrariesOf } from './optional-libraries.ts';
import { Project } from './project.ts';
import { type Server, servers } from './servers.ts';
import { type Variable, variablesOf } from './variables.ts';

const stores = servers.filter(({ preset }) => preset !== 'rabbitmq');
const listed = stores.map(({ preset }) => preset).join(', ');
const ofOtherRuntimes =
  /^(go|cargo|mvnw?|gradlew?|sbt|java|dotnet|mix|bundle|rails|rake|rspec|ruby|php(unit)?|pest|composer|deno)$/;

/** The `target` for the command of a project's tests. @param asked as `--with` names them @throws Misuse */
export function targetOfTests(root: string, command: readonly string[], asked?: readonly string[]) {
  const program = basename(command[0]!);
  if (ofOtherRuntimes.test(program))
    throw new Misuse(
      program,
      `"test" works inside Python and Node.js, and ${program} runs neither; record your tests as "traffic" (docs/testing/traffic.md)`,
    );
  const { project, framework } = applicationIn(root);
  const variables = variablesOf(project, framework.sources);
  const images = composeFileOf(new Project(root))?.services.map(({ image }) => image) ?? [];
  const named = asked?.map(storeNamed);
  const used = named?.map(({ store }) => store) ?? storesOf(project, framework, variables, images);
  if (used.length === 0)
    throw new Misuse(
      '--with',
      `this project shows no driver for ${listed}, and SQLite as the production database is not supported; if you use it only in tests, install the driver of your production database, and name it, as in --with postgres`,
    );
  const nameOf = (one: Server) =>
    one === used.find(({ service }) => service === one.service) ? one.service : one.preset;
  const services = Object.fromEntries(
    used.map((one, at) => {
      const image = named?.[at]?.image;
      return [nameOf(one), image === undefined ? one.preset : { preset: one.preset, image }];
    }),
  );
  // SQLAlchemy takes its driver from the URL.
  const url = framework.urls?.[used.find(({ service }) => service === 'db')?.preset ?? ''];
  const isOwn = variables.some(({ name, server }) => name === 'DATABASE_URL' && server) && project.first('.env');
  return { services, tests: { run: command, env: url?.includes('+') && !isOwn ? { DATABASE_URL: url } : {} } };
}

/** An optional driver starts its store only where the tests would otherwise have no database. */
function storesOf(project: Project, framework: Framework, variables: readonly Variable[], images: readonly string[]) {
  const storesWith = (libraries: readonly string[]) =>
    serversOf(variables, images, libraries).filter((one) => stores.includes(one));
  const isDatabase = ({ preset }: Server): boolean => preset !== 'redis';
  const libraries = [...framework.libraries, ...pythonLibrariesOf(project)];
  const optional = optionalLibrariesOf(project).filter(
    (library) => framework.name !== 'Node.js' || !framework.libraries.includes(library),
  );
  const needed = storesWith(libraries.filter((library) => !optional.includes(library)));
  if (needed.some(isDatabase)) return needed;
  const possible = storesWith(libraries);
  const database = possible.find(isDatabase);
  return database === undefined ? possible : [database, ...needed];
}

/** @param word a store, or a store and its Docker image with "=" between @throws Misuse */
function storeNamed(word: string): { readonly store: Server; readonly image: string | undefined } {
  const [name = '', image] = word.trim().split(/=(.*)/);
  if (image !== undefined && !imageName.test(image))
    throw new Misuse('--with', `--with has "${word}"; name a Docker image after "=", as in postgres=postgres:17`);
  const store = stores.find(({ product }) => product.test(name.trim().toLowerCase()));
  if (store === undefined) throw new Misuse('--with', `--with has "${name}"; known are ${listed}, with commas between`);
  return { store, image };
}
