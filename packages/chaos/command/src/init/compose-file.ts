import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import type { Proposer } from './proposal.ts';

/** In the order in which Compose looks for them. */
const fileNames = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
/** Of databases, caches and brokers, which take no HTTP requests. */
const otherPorts = [1025, 1433, 2181, 3306, 4222, 5432, 5672, 6379, 9042, 9092, 11211, 27017];

interface WrittenService {
  readonly image?: string;
  readonly build?: unknown;
  readonly profiles?: unknown;
  readonly ports?: readonly (string | number | { readonly target?: number })[];
  readonly expose?: readonly (string | number)[];
}

/** Reads the file itself, so that it works without Docker. */
export const fromComposeFile: Proposer = (project, fromFile) => {
  const file = fileNames.find((name) => existsSync(join(project, name)));
  if (file === undefined) return null;
  const services = servicesIn(join(project, file));
  const [first, ...others] = services.filter(({ port }) => port > 0).sort((one, other) => other.rank - one.rank);
  // Such a file only starts the databases of an application that runs outside.
  const hasApplication = first !== undefined || services.some(({ build }) => build !== undefined);
  if (!hasApplication && existsSync(join(project, 'package.json'))) return null;

  const peers = others.filter(
    ({ image, port, rank }) =>
      image !== undefined && image === first?.image && port === first.port && rank === first.rank,
  );
  const entries = [first ?? { name: 'SERVICE', port: 'PORT' }, ...peers].map(({ name, port }) => `${name}:${port}`);
  const entry = entries.length === 1 ? entries[0] : `[${entries.join(', ')}]`;
  return {
    found: `Found ${file}. ${first === undefined ? 'No service shows an HTTP port: fill in "entry"' : `Requests go to ${entry}`}.`,
    hosting: [
      `compose: ${join(fromFile, file)}`,
      `entry: ${entry}     # the service that gets the requests, and the port inside its container`,
    ],
  };
};

function servicesIn(path: string) {
  try {
    const { services } = parse(readFileSync(path, 'utf8'), { merge: true, logLevel: 'error' });
    return Object.entries(services as Record<string, WrittenService>)
      .filter(([, { profiles }]) => profiles === undefined)
      .map(([name, { image, build, ports = [], expose = [] }]) => {
        const inside = [...ports, ...expose].map((port) =>
          Number(typeof port === 'object' ? port.target : /(\d+)\}?(\/tcp)?$/.exec(`${port}`)?.[1]),
        );
        const port = inside.some((one) => otherPorts.includes(one)) ? 0 : (inside[0] ?? 0);
        const isNamedSo = /web|app|api|server|backend/.test(name);
        return { name, image, build, port, rank: (ports.length > 0 ? 4 : 0) + (build ? 2 : 0) + (isNamedSo ? 1 : 0) };
      });
  } catch {
    // Compose names the mistake at the first run.
    return [];
  }
}
