import type { DirectedLink } from '@qflow/core';
import { escapeRegExp } from 'es-toolkit/string';
import type { Model, ModelService } from './model.ts';
import type { ComposeDescription } from './schema.ts';

type Stated = NonNullable<ComposeDescription['services']>;

export interface Role {
  readonly role: NonNullable<Stated[string]['role']>;
  readonly reason: string;
  readonly callers: readonly string[];
}

interface Evidence {
  readonly entries: readonly string[];
  /** All services but jobs. */
  readonly running: readonly string[];
  readonly stated: Stated;
  /** The connections of a trial, between services. */
  readonly observed: readonly DirectedLink[];
}

/** Applications often have the addresses of these in their code, where the model does not show them. */
const storeImage =
  /(^|\/)(postgres(ql)?|postgis|pgvector|timescaledb(-ha)?|mysql(-server)?|mariadb|mssql\/server|azure-sql-edge|oracle-(xe|free)|cockroach|clickhouse(-server)?|cassandra|scylla|couchdb|neo4j|redis(-stack(-server)?)?|valkey|memcached|(percona-server-)?mongo(db(-(community-server|enterprise-server|atlas-local))?)?|rabbitmq|(cp-)?kafka|redpanda|nats|etcd|minio|elasticsearch|opensearch)([:@]|$)/;
const proxyName =
  /(^|[-_])(nginx|traefik|caddy|haproxy|envoy|httpd|varnish|openresty|kong|proxy|gateway|ingress|lb)($|[-_])/;
const toolName =
  /(^|[-_])(adminer|pgadmin4?|pgweb|phpmyadmin|mongo-express|redis-?(commander|insight)|grafana|prometheus|kibana|portainer|dozzle|flower|kafka-ui|cadvisor|exporter)($|[-_])/;

export const isStore = ({ image = '', build }: ModelService): boolean => build === undefined && storeImage.test(image);

/** The role of each service but the entries. The user's word goes before observed connections, and these before names and images. */
export function rolesOf(
  { services }: Model,
  { entries, running, stated, observed }: Evidence,
): ReadonlyMap<string, Role> {
  const statedOf = (name: string) => stated[name]?.role;
  const isNamed = (name: string, pattern: RegExp): boolean =>
    [name, services[name]!.image?.split('/').at(-1)?.split(/[:@]/)[0] ?? ''].some((word) => pattern.test(word));
  const isProxy = (name: string): boolean => isNamed(name, proxyName);
  const dialled = (from: string, to: string): boolean => observed.some((one) => one.from === from && one.to === to);
  const isTool = (name: string): boolean =>
    statedOf(name) === undefined
      ? isNamed(name, toolName) && !entries.some((entry) => entry === name || dialled(entry, name))
      : statedOf(name) === 'tool';

  function whyCalls(from: string, to: string): string | null {
    const [caller, callee] = [services[from]!, services[to]!];
    if (from === to || statedOf(to) === 'worker') return null;
    if (!networksOf(caller).some((network) => networksOf(callee).includes(network))) return null;
    // A monitor dials workers too.
    if (dialled(from, to) && !isTool(from)) return `${from} connected to it`;
    if (caller.depends_on?.[to] !== undefined) return `${from} depends on it`;
    // A store often shares its env file with the application, and calls none of the services in it.
    if (isStore(caller)) return null;
    if (mentionsOf(to, callee, caller).length > 0) return `${from} has its address`;
    const isRouted = Object.keys(callee.labels ?? {}).some((label) => label.startsWith('traefik.http.'));
    if (entries.includes(from) && ((isRouted && isNamed(from, /traefik/)) || statedOf(to) === 'application'))
      return `${from} has a route to it`;
    return (isStore(callee) || statedOf(to) === 'dependency') && !isTool(from) ? 'its image is that of a store' : null;
  }

  const others = running.filter((name) => !entries.includes(name));
  const callersOf = (name: string) => [...entries, ...others].filter((from) => whyCalls(from, name) !== null);
  const isFront = (name: string): boolean =>
    isProxy(name) && (entries.includes(name) || callersOf(name).some((one) => entries.includes(one) && isProxy(one)));

  function roleOf(name: string, callers: readonly string[]): Omit<Role, 'callers'> {
    const role = statedOf(name);
    if (role !== undefined) return { role, reason: '"services" says so' };
    if (isTool(name)) return { role: 'tool', reason: 'it is named like a dashboard or a monitor' };
    if (callers.length === 0) return { role: 'worker', reason: 'no service calls it' };
    if (callers.every(isTool)) return { role: 'tool', reason: `only ${callers.join(', ')} calls it` };
    const front = isStore(services[name]!) ? undefined : callers.find(isFront);
    if (front !== undefined) return { role: 'application', reason: `${whyCalls(front, name)}, and is a reverse proxy` };
    return { role: 'dependency', reason: whyCalls(callers.find((one) => dialled(one, name)) ?? callers[0]!, name)! };
  }

  return new Map(others.map((name) => [name, { callers: callersOf(name), ...roleOf(name, callersOf(name)) }]));
}

export const networksOf = ({ network_mode, networks = { default: null } }: ModelService): readonly string[] =>
  network_mode === undefined ? Object.keys(networks) : [network_mode].filter((mode) => mode === 'bridge');

/** The places in a caller's variables and command where a service stands as a host. */
export function mentionsOf(
  name: string,
  { container_name, hostname, networks = {} }: ModelService,
  caller: ModelService,
) {
  const aliases = Object.values(networks).flatMap((network) => network?.aliases ?? []);
  const hosts = [name, container_name ?? name, hostname ?? name, ...aliases].map(escapeRegExp).join('|');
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
