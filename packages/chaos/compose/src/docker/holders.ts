import { clusterNodesOf, type DeployRequest } from '@qflow/core';
import { callingPairs, needsProxies } from '@qflow/environments/containers';
import { HOLDER_LABEL, OWNER_LABEL, SERVICE_LABEL } from './labels.ts';

// Docker creates the network of a container as it starts the program, too late for a proxy to see the first connection. So an idle
// container, the holder, has the network, as the pause container of a pod does.

interface Definition {
  readonly [key: string]: unknown;
  readonly network_mode?: string;
  readonly networks?: Readonly<Record<string, { readonly aliases?: readonly string[] } | null>>;
  readonly links?: readonly string[];
  readonly sysctls?: Readonly<Record<string, string>>;
  readonly labels?: object;
  readonly deploy?: object;
}

interface Model {
  readonly services: Readonly<Record<string, Definition>>;
  readonly networks?: Readonly<Record<string, { readonly enable_ipv6?: boolean }>>;
}

type Request = Pick<DeployRequest, 'target' | 'size' | 'needs' | 'tapsCalls'>;

/** Docker refuses these keys on a container in the network of another. */
const networkKeys = [
  'networks',
  'ports',
  'expose',
  'hostname',
  'domainname',
  'dns',
  'dns_opt',
  'dns_search',
  'extra_hosts',
  'mac_address',
];

/**
 * The model with a holder for each caller and dependency, and the names of the holders. Null where the calls get no proxies.
 * @throws Error where the experiment needs proxies, and cannot have them
 */
export function withHolders(text: string, { request, id, image }: { request: Request; id: string; image: string }) {
  const { hasProxies = needsProxies } = request.target.compose!.deployment!;
  if (!hasProxies(request)) return null;
  const model: Model = JSON.parse(text);
  const [ipv6] = Object.entries(model.networks ?? {}).find(([, { enable_ipv6 }]) => enable_ipv6) ?? [];
  if (ipv6 !== undefined)
    throw new Error(`calls over IPv6 would pass no proxy; turn "enable_ipv6" of the network "${ipv6}" off`);
  const { target, size } = request;
  const ends = callingPairs(target.services ?? []).flatMap(({ from, to }) => [from, to]);
  const held = clusterNodesOf(target, size)
    .map(({ name, index }) => ({ node: name, service: target.compose!.containers[index]!.service }))
    .filter(({ node, service }) => ends.includes(node) && model.services[service]!.network_mode === undefined);
  const holderOf = (node: string): string => `qflow-network-${node}`;
  const links = Object.values(model.services).flatMap((one) => one.links?.map((link) => link.split(':')) ?? []);

  const services = Object.entries(model.services).flatMap(([name, given]): (readonly [string, object])[] => {
    const definition = withAliases(given, [name, ...links.filter(([to]) => to === name).flat()]);
    const replicas = held.filter(({ service }) => service === name);
    const joined = held.find(({ service }) => given.network_mode === `service:${service}`);
    if (joined) return [[name, { ...definition, network_mode: `service:${holderOf(joined.node)}` }]];
    if (replicas.length === 0) return [[name, definition]];

    const [ofNetwork, ofProgram] = split(definition, (key) => networkKeys.includes(key));
    const [networkSettings, otherSettings] = split(given.sysctls ?? {}, (key) => key.startsWith('net.'));
    // The replicas of one service would share one holder, so each becomes a service.
    return replicas.flatMap(({ node }, replica) => {
      const holder = {
        ...ofNetwork,
        ...idle,
        image,
        sysctls: networkSettings,
        labels: { [OWNER_LABEL]: id, [HOLDER_LABEL]: node },
      };
      const program = {
        ...ofProgram,
        network_mode: `service:${holderOf(node)}`,
        sysctls: otherSettings,
        labels: { ...given.labels, [SERVICE_LABEL]: name },
        scale: undefined,
        deploy: { ...given.deploy, replicas: 1 },
        build: replica === 0 ? given.build : undefined,
      };
      return [
        [holderOf(node), holder],
        [replica === 0 ? name : `${name}-qflow-${replica}`, program],
      ] as const;
    });
  });
  return {
    model: JSON.stringify({ ...model, services: Object.fromEntries(services) }),
    holders: held.map(({ node }) => holderOf(node)),
  };
}

export const idle = {
  entrypoint: ['node', '--eval', 'setInterval(() => {}, 2 ** 30)'],
  pull_policy: 'never',
  healthcheck: { disable: true },
  stop_signal: 'SIGKILL',
  read_only: true,
  cap_drop: ['ALL'],
};

/** Aliases take the place of `links`, which need a network at both ends. */
function withAliases(definition: Definition, names: readonly string[]): Definition {
  if (definition.network_mode !== undefined) return definition;
  const { links, networks = { default: null }, ...rest } = definition;
  const named = Object.entries(networks).map(([network, settings]) => [
    network,
    { ...settings, aliases: [...new Set([...(settings?.aliases ?? []), ...names])] },
  ]);
  return { ...rest, networks: Object.fromEntries(named) };
}

const split = (values: object, isFirst: (key: string) => boolean) =>
  [true, false].map((side) => Object.fromEntries(Object.entries(values).filter(([key]) => isFirst(key) === side)));
