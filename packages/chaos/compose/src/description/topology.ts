import { CLIENTS, type Service } from '@qflow/core';
import { WrongSetting } from '@qflow/systems';
import { type Model, type ModelService, replicasOf } from './model.ts';
import type { ComposeDescription } from './schema.ts';

/** A service of the target, and the Compose service behind each of its nodes. */
export interface Part extends Service {
  readonly members: readonly {
    readonly service: string;
    readonly replica: number;
    readonly port: number | undefined;
  }[];
  /** The URL that its callers use, with their credentials. */
  readonly url?: string | undefined;
}

/** Applications often have the addresses of these in their code, where the model does not show them. */
const storeImage =
  /(^|\/)(postgres(ql)?|postgis|pgvector|timescaledb|mysql|mariadb|redis|valkey|memcached|mongo(db)?|rabbitmq|(cp-)?kafka|nats|etcd|minio|elasticsearch|opensearch)([:@]|$)/;
export const isStore = ({ image = '', build }: ModelService): boolean => build === undefined && storeImage.test(image);

/** The entry services are the first part, together. A service that another calls is a dependency, and any other a worker. */
export function partsOf(
  model: Model,
  jobs: readonly string[],
  { entry, tolerates }: Pick<ComposeDescription, 'entry' | 'tolerates'>,
): readonly Part[] {
  const running = Object.keys(model.services).filter(
    (name) => !jobs.includes(name) && replicasOf(model.services[name]!) > 0,
  );
  const entries = entry.map(({ service }) => service);
  checkEntries(model, entries, running);
  const others = running.filter((name) => !entries.includes(name));
  const [serviceName, nodeName] = [uniqueNames(), uniqueNames()];
  const names = new Map([...entries, ...others].map((name) => [name, serviceName(name)]));
  const callers = new Map(others.map((name) => [name, callersOf(name, running, model)]));

  function part(services: readonly string[], portOf: (service: string) => number | undefined) {
    const members = services.flatMap((service) =>
      Array.from({ length: replicasOf(model.services[service]!) }, (_, replica) => ({
        service,
        replica,
        port: portOf(service),
      })),
    );
    return {
      name: services.length === 1 ? names.get(services[0]!)! : serviceName('cluster'),
      nodes: members.map(({ service, replica }) =>
        nodeName(names.get(service)! + (replicasOf(model.services[service]!) > 1 ? `-${replica + 1}` : '')),
      ),
      calls: others
        .filter((name) => services.some((one) => callers.get(name)!.includes(one)))
        .map((name) => names.get(name)!),
      members,
    };
  }

  const servers = part(entries, (name) => entry.find(({ service }) => service === name)!.port);
  const tolerance = tolerates ?? Math.floor((servers.nodes.length - 1) / 2);
  if (tolerance > servers.nodes.length)
    throw new WrongSetting(['tolerates'], `must be at most the ${servers.nodes.length} entry containers`);
  return [
    { ...servers, role: 'server', tolerance },
    ...others.map((name): Part => {
      const service = model.services[name]!;
      const mentions = running.flatMap((caller) => mentionsOf(name, service, model.services[caller]!));
      const port = mentions.find((one) => one.port)?.port ?? service.ports?.[0]?.target;
      const role = callers.get(name)!.length > 0 ? 'dependency' : 'worker';
      return { ...part([name], () => port), role, tolerance: 0, url: mentions.find((one) => one.url)?.url };
    }),
  ];
}

function checkEntries({ services }: Model, entries: readonly string[], running: readonly string[]): void {
  const onHost = Object.keys(services).find((name) => services[name]!.network_mode === 'host');
  if (onHost !== undefined) {
    throw new Error(
      `${onHost} has "network_mode: host", where a network fault would hit the whole machine; give it a network of its own`,
    );
  }
  for (const [index, name] of entries.entries()) {
    if (!running.includes(name))
      throw new WrongSetting(['entry'], `"${name}" is none of the services that run: ${running.join(', ')}`);
    if (entries.indexOf(name) !== index) throw new WrongSetting(['entry'], `"${name}" is listed twice`);
    if (networksOf(services[name]!).length === 0)
      throw new WrongSetting(['entry'], `${name} has no network of its own; name the service that has it`);
  }
}

const networksOf = ({ network_mode, networks = { default: null } }: ModelService): readonly string[] =>
  network_mode === undefined ? Object.keys(networks) : [network_mode].filter((mode) => mode === 'bridge');

function callersOf(name: string, running: readonly string[], { services }: Model): readonly string[] {
  const callee = services[name]!;
  return running.filter((other) => {
    const caller = services[other]!;
    if (other === name || !networksOf(caller).some((network) => networksOf(callee).includes(network))) return false;
    // A store often shares its env file with the application, and calls none of the services in it.
    return (
      caller.depends_on?.[name] !== undefined ||
      (!isStore(caller) && (isStore(callee) || mentionsOf(name, callee, caller).length > 0))
    );
  });
}

/** The places in a caller's variables and command where a service stands as a host. */
function mentionsOf(name: string, { container_name, hostname, networks = {} }: ModelService, caller: ModelService) {
  const aliases = Object.values(networks).flatMap((network) => network?.aliases ?? []);
  const hosts = [name, container_name ?? name, hostname ?? name, ...aliases]
    .map((host) => host.replace(/\W/g, '\\$&'))
    .join('|');
  const pattern = new RegExp(
    `(?<url>[a-z][\\w+]*://(?:[^\\s/]*@)?(?:${hosts})(?::(?<urlPort>\\d+))?(?![\\w.:@-])[^\\s,"']*)` +
      `|(?<![\\w./-])(?:${hosts}):(?<port>\\d+)\\b|(?:host|server|addr)\\w*[= ](?:${hosts})(?![\\w.:-])`,
    'gi',
  );
  const texts = [
    ...Object.entries(caller.environment ?? {}).map((pair) => pair.join('=')),
    caller.command?.join(' ') ?? '',
  ];
  return [...texts.join('\n').replaceAll('$$', '$').matchAll(pattern)].map(({ groups = {} }) => ({
    url: groups.url,
    port: Number(groups.urlPort ?? groups.port) || undefined,
  }));
}

/** Compose allows more characters in a name than results do. */
function uniqueNames(): (wanted: string) => string {
  const taken = new Set([CLIENTS]);
  return (wanted) => {
    const base = wanted
      .toLowerCase()
      .replace(/[^a-z0-9]/g, '-')
      .replace(/^(?![a-z])/, 's')
      .slice(0, 28);
    let name = base;
    for (let number = 2; taken.has(name); number++) name = `${base}-${number}`;
    taken.add(name);
    return name;
  };
}
