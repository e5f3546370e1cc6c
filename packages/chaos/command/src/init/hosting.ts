import { join } from 'node:path';
import { composeFileOf, inContainers } from './compose-file.ts';
import { frameworkOf, unknownFramework } from './frameworks/catalogue.ts';
import type { Framework } from './frameworks/framework.ts';
import { mailVariablesOf, outsideOf } from './outside.ts';
import { Project } from './project.ts';
import { Marked, marked, type Proposal, unmarked } from './proposal.ts';
import { type Server, serverOf, servers, withoutPreset } from './servers.ts';
import { addressesOf, exampleFileOf, ownValuesOf, type Variable, variablesOf } from './variables.ts';

/** A repository with a front end often keeps its server in one of these. */
const folders = ['', 'backend', 'server', 'api', 'apps/api', 'apps/server', 'app', 'src'];

/**
 * Proposes how the application in a folder runs.
 * @param fromFile the way from the configuration file to that folder; empty where it lies in it
 */
export function hostingOf(root: string, fromFile: string, mayUseCompose = true, refusals?: Set<string>): Proposal {
  const compose = composeFileOf(new Project(root, refusals));
  const { folder, project, framework } = applicationIn(root, refusals);
  const images = compose?.services.map(({ image }) => image) ?? [];
  return (
    (mayUseCompose && compose && inContainers(compose, fromFile, framework !== unknownFramework)) ||
    asProcesses(project, framework, images, join(fromFile, folder))
  );
}

export function applicationIn(root: string, refusals?: Set<string>) {
  const known = folders.flatMap((folder) => {
    const framework = frameworkOf(new Project(join(root, folder), refusals));
    return framework === undefined ? [] : { folder, framework };
  });
  const { folder = '', framework = unknownFramework } = known[0] ?? {};
  return { folder, framework, project: new Project(join(root, folder), refusals) };
}

function asProcesses(project: Project, framework: Framework, images: readonly string[], directory: string): Proposal {
  const { name, start, before = [], workers, libraries, startsWithin } = framework;
  const variables = variablesOf(project, framework.sources);
  const used = serversOf(variables, images, libraries);
  const ofMail = mailVariablesOf(variables, framework.sources?.test('settings.py') ? 'False' : 'false');
  const services = {
    ...Object.fromEntries(used.map(({ service, preset }) => [service, preset])),
    ...(Object.keys(ofMail).length > 0 && { mail: 'smtp' }),
    ...workers,
  };
  const names = Object.keys(services);
  const others = new Set([...images, ...libraries].flatMap((one) => withoutPreset.exec(one)?.[1] ?? []));
  const example = exampleFileOf(project);
  const env = { ...environmentOf(framework, used, variables), ...ofMail };
  const kept = variables.filter((one) => !(one.name in env));
  const remote = kept.filter((one) => one.isRemote && one.webHost === undefined).map((one) => one.name);
  const hasStore = used.some(({ service }) => ['db', 'mongo'].includes(service)) || 'DATABASE_URL' in env;
  return {
    found: [
      framework === unknownFramework ? 'Found no known kind of project.' : `Found ${name}: "${unmarked(start)}".`,
      ...(names.length === 0 ? [] : [`Services: ${names.join(', ')}.`]),
    ],
    keys: {
      directory: directory === '.' ? undefined : directory,
      start,
      before: marked(
        before.join('\n') || undefined,
        before.some((one) => one.startsWith('sh -c')) &&
          'this script runs in your project; check that it changes no file of yours',
      ),
      // Without a store of the run's own, `before` may change one that no copy holds.
      reuse: hasStore || before.length === 0 || undefined,
      startsWithin,
      envFile:
        example &&
        marked(
          join(directory, example),
          remote.length > 0 && `the application may call the hosts in ${remote.join(', ')}; set these under "env"`,
        ),
      env: marked(
        env,
        !hasStore &&
          (before.some((one) => /migrat|upgrade|db:/.test(one)) || libraries.some((one) => /sqlite/.test(one))) &&
          'the run writes to the database of your settings; point it into {data}, or at a service',
      ),
      services: marked(
        services,
        others.size > 0 && `there is no preset for ${[...others].join(', ')}; add a command or { url: … } if needed`,
      ),
      outside: outsideOf(libraries, kept),
    },
  };
}

/** A project may have drivers for several databases. Its variables tell best which one it uses, and then its images. */
export function serversOf(variables: readonly Variable[], images: readonly string[], libraries: readonly string[]) {
  const all = [
    ...servers.filter((one) => variables.some(({ server }) => server === one)),
    ...servers.filter((one) => images.some((image) => serverOf(image) === one)),
    ...servers.filter(({ clients }) => libraries.some((library) => clients.test(library))),
  ];
  return servers.filter((one) => all.find(({ service }) => service === one.service) === one);
}

function environmentOf(framework: Framework, used: readonly Server[], variables: readonly Variable[]) {
  const env: Record<string, string | Marked<string>> = { ...ownValuesOf(variables), ...framework.env?.(used) };
  const tells = (placeholder: RegExp): boolean =>
    [framework.start, ...Object.values(env)].some((text) => placeholder.test(unmarked(text)));
  if (!tells(/\{(port|address)\}/)) env.PORT = marked('{port}', 'name the variable or flag that sets the port');
  for (const server of used) {
    const url = framework.urls?.[server.preset] ?? `{${server.service}}`;
    Object.assign(env, addressesOf(server, used, variables, url));
    if (tells(new RegExp(`\\{${server.service}(\\.port|\\.jdbc)?\\}`))) continue;
    env[server.variable] = new Marked(
      url,
      `name the variable that your code reads, or it may reach your own ${server.preset}`,
    );
  }
  const file = framework.urls?.sqlite;
  if (file !== undefined && variables.some(({ name }) => name === 'DATABASE_URL')) {
    const hasWorkers = Object.keys(framework.workers ?? {}).length > 0;
    env.DATABASE_URL ??= `${file}${hasWorkers ? '{server.data}' : '{data}'}/app.db`;
  }
  return env;
}
