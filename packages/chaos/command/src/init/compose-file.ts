import { join } from 'node:path';
import { type Fields, fieldsOf, listOf, parsed, stringOf } from './parse.ts';
import type { Project } from './project.ts';
import { marked, type Proposal } from './proposal.ts';
import { serverOf, withoutPreset } from './servers.ts';

/** In the order in which Compose looks for them. */
const fileNames = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
const overrideNames = ['compose', 'docker-compose'].flatMap((stem) => [
  `${stem}.override.yml`,
  `${stem}.override.yaml`,
]);
/** Of databases, caches and brokers, which take no HTTP requests. */
const otherPorts = [1025, 1433, 2181, 3306, 4222, 5432, 5672, 6379, 9042, 9092, 11211, 27017];
/** These have an HTTP port, and only accompany an application. */
const tools =
  /^(adminer|pgadmin4?|pgweb|phpmyadmin|mongo-express|redis-?(commander|insight)|mail(hog|pit|dev|catcher)|localstack|kibana|all-in-one)$/;

interface ComposeService {
  readonly name: string;
  /** Without registry and tag. */
  readonly image: string;
  /** The whole name, with its variables. Empty for a service that is built. */
  readonly reference: string;
  /** With its variables. Empty for that of the engine. */
  readonly platform: string;
  /** Inside the container; 0 where it shows no HTTP port. */
  readonly port: number;
  readonly rank: number;
  readonly isOptional: boolean;
  readonly isBacking: boolean;
}

export interface ComposeFile {
  readonly file: string;
  readonly services: readonly ComposeService[];
  /** Why it cannot be read. */
  readonly problem?: string;
}

/** Reads the file and its override file itself, so that it works without Docker. */
export function composeFileOf(project: Project): ComposeFile | undefined {
  const file = project.first(...fileNames);
  if (file === undefined) return undefined;
  const override = project.first(...overrideNames);
  const merged = new Map<string, Fields>();
  for (const path of override === undefined ? [file] : [file, override]) {
    try {
      for (const [name, said] of Object.entries(fieldsOf(fieldsOf(parsed(project.text(path))).services))) {
        const [earlier, later] = [merged.get(name), fieldsOf(said)];
        merged.set(name, { ...earlier, ...later, ports: [...listOf(earlier?.ports), ...listOf(later.ports)] });
      }
    } catch (thrown) {
      return { file, services: [], problem: `${path} cannot be read (${(thrown as Error).message})` };
    }
  }
  return { file, services: [...merged].map(([name, said]) => serviceOf(name, said)) };
}

function serviceOf(name: string, { build, ports, expose, profiles, ...said }: Fields): ComposeService {
  const image = stringOf(said.image)
    .replace(/^\$\{\w+:?-|\}$/g, '')
    .replace(/^.*\/|[:@].*$/g, '');
  const inside = [...listOf(ports), ...listOf(expose)]
    .map((port) => Number(typeof port === 'object' ? fieldsOf(port).target : /(\d+)\}?(\/tcp)?$/.exec(`${port}`)?.[1]))
    .filter((port) => port > 0);
  const hasNoHttp = serverOf(image) !== undefined || inside.some((one) => otherPorts.includes(one));
  const isBacking = hasNoHttp || (!build && (tools.test(image || name) || withoutPreset.test(image)));
  const isNamedSo = /web|app|api|server|backend/.test(name);
  const rank = isBacking ? -1 : (listOf(ports).length > 0 ? 4 : 0) + (build ? 2 : 0) + (isNamedSo ? 1 : 0);
  const reference = build ? '' : stringOf(said.image);
  return {
    name,
    image,
    reference,
    platform: stringOf(said.platform),
    port: hasNoHttp ? 0 : (inside[0] ?? 0),
    rank,
    isOptional: profiles !== undefined,
    isBacking,
  };
}

/**
 * Undefined where the file only starts the servers of an application that runs outside.
 * @param fromFile the way from the configuration file to the project
 */
export function inContainers(compose: ComposeFile, fromFile: string, hasFramework: boolean): Proposal | undefined {
  const { file, services, problem = 'No service shows an HTTP port' } = compose;
  const ranked = services.filter(({ isOptional }) => !isOptional).sort((one, other) => other.rank - one.rank);
  // Without a framework, a search engine or an object store may itself be under test.
  const own = ranked.filter(({ isBacking, image, port, rank }) =>
    hasFramework ? !isBacking && port + rank > 0 : !isBacking || (port > 0 && withoutPreset.test(image)),
  );
  if (own.length === 0 && services.length > 0) return undefined;

  const [first, ...others] = own.filter(({ port }) => port > 0);
  const peers = others.filter(
    ({ image, port, rank }) => image !== '' && image === first?.image && port === first.port && rank === first.rank,
  );
  const entries = [first ?? { name: own[0]?.name ?? 'web', port: 8080 }, ...peers].map(
    ({ name, port }) => `${name}:${port}`,
  );
  return {
    found: [`Found ${file}. ${first === undefined ? problem : `Requests go to ${entries.join(', ')}`}.`],
    keys: {
      compose: join(fromFile, file),
      entry: marked(
        entries.length === 1 ? entries[0] : entries,
        first === undefined && 'name the service that gets the requests, and the port inside its container',
      ),
      reuse: true,
      outside: {},
    },
  };
}
