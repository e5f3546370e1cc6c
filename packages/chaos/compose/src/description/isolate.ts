import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import type { ComposeProject } from '@qflow/core';
import { tried } from '@qflow/host/child';
import type { Model, ModelService } from './model.ts';
import type { ComposeDescription } from './schema.ts';

type Isolation = Omit<NonNullable<ComposeProject['deployment']>, 'directory' | 'jobs' | 'hasProxies'>;

const mapValues = <Value>(
  values: Readonly<Record<string, Value>> | undefined,
  map: (value: Value, name: string) => unknown,
) => values && Object.fromEntries(Object.entries(values).map(([name, value]) => [name, map(value, name)]));
const withoutLatest = (image: string): string => image.replace(/:latest$/, '');
const isWithin = (outer: string, path: string): boolean => `${path}/`.startsWith(`${outer}/`);

/** Rewrites a model so that it shares no name, port, network or writable data with the user's own project. */
export function isolate(model: Model, entry: ComposeDescription['entry']): Isolation {
  const services = Object.entries(model.services);
  for (const [name, service] of services) refuseOutsiders(name, service);
  const binds = services.flatMap(([, { volumes = [] }]) =>
    volumes.filter(({ type, read_only }) => type === 'bind' && !read_only),
  );
  const writable = [...new Set(binds.map(({ source = '' }) => source.replace(/(.)\/$/, '$1')))];
  const data = writable.filter((path) => !isOfSystem(path));
  const copied = data.filter((path) => !data.some((outer) => outer !== path && isWithin(outer, path)));
  const hasFixedAddresses = (network: string): boolean =>
    services.some(([, { networks }]) => networks?.[network]?.ipv4_address ?? networks?.[network]?.ipv6_address);

  /**
   * A build gets a tag of its own, so that the user's tags keep their images. Undefined for an image that no service builds.
   * @param user its own build comes first, since several services may build one name
   */
  function builtTagOf(wanted: string | undefined, user: ModelService): string | undefined {
    const builders = services.filter(
      ([name, { build, image = `${model.name}-${name}` }]) =>
        build !== undefined && withoutLatest(image) === withoutLatest(wanted ?? ''),
    );
    const [name, builder] = builders.find(([, one]) => one === user) ?? builders[0] ?? [];
    if (builder === undefined) return undefined;
    const digest = createHash('sha256').update(JSON.stringify([name, builder.build]));
    return `localhost/qflow-chaos-build:${digest.digest('hex').slice(0, 12)}`;
  }

  function imagesOf(service: ModelService, name: string): object {
    const image = builtTagOf(service.image ?? `${model.name}-${name}`, service);
    const build = service.build && { ...service.build, tags: undefined, cache_to: undefined };
    return {
      ...(image && { image, pull_policy: 'never', build }),
      pre_start: service.pre_start?.map((hook) => ({ ...hook, image: builtTagOf(hook.image, service) ?? hook.image })),
    };
  }

  function mountOf(mount: NonNullable<ModelService['volumes']>[number], user: ModelService, copies: string): object {
    const { type, source = '' } = mount;
    if (type === 'image') return { ...mount, source: builtTagOf(source, user) ?? source };
    if (type !== 'bind') return mount;
    const index = copied.findIndex((outer) => isWithin(outer, source));
    if (index < 0) return { ...mount, read_only: true };
    return {
      ...mount,
      source: `${copies}/${index}${source.slice(copied[index]!.length)}`,
      bind: { create_host_path: true },
    };
  }

  const outside = (resources: Model['volumes'] = {}) =>
    Object.keys(resources).filter(
      (name) => resources[name]!.external || (resources[name]!.driver_opts?.device ?? 'tmpfs') !== 'tmpfs',
    );
  return {
    hasBuilds: services.some(([, { build }]) => build !== undefined),
    copied: copied.map((path) => path.replaceAll('$$', '$')),
    notes: [
      ...writable.map(
        (path) => `The bind mount ${path} is ${data.includes(path) ? 'replaced by a copy' : 'made read-only'}.`,
      ),
      ...outside(model.volumes).map((name) => `The external volume "${name}" is replaced by an empty one.`),
      ...outside(model.networks).map(
        (name) => `The external network "${name}" is replaced by one without other containers.`,
      ),
    ],
    model: (labels, copies) =>
      JSON.stringify({
        ...model,
        name: undefined,
        volumes: mapValues(model.volumes, ({ driver_opts }) => ({
          labels,
          ...(driver_opts?.type === 'tmpfs' && { driver_opts }),
        })),
        networks: mapValues(model.networks, ({ internal, enable_ipv6, ipam }, name) => ({
          ...{ labels, internal, enable_ipv6 },
          ...((enable_ipv6 || hasFixedAddresses(name)) && { ipam }),
        })),
        services: mapValues(model.services, (service, name) => ({
          ...service,
          ...imagesOf(service, name),
          ...{ container_name: undefined, profiles: undefined, logging: { driver: 'json-file' } },
          labels: { ...service.labels, ...labels },
          ports: entry.filter((one) => one.service === name).map(({ port }) => `127.0.0.1::${port}`),
          volumes: service.volumes?.map((mount) => mountOf(mount, service, copies)),
          networks: mapValues(service.networks, (network) => ({
            ...network,
            aliases: [...new Set([...(network?.aliases ?? []), service.container_name ?? name])],
          })),
        })),
      }),
  };
}

/** Sockets, devices and the machine's own trees cannot be copied. */
function isOfSystem(path: string): boolean {
  if (/^\/(tmp|var|usr)?$|^\/(dev|proc|sys|run|var\/run|var\/lib\/docker)(\/|$)/.test(path)) return true;
  return tried(() => statSync(path).isSocket()) ?? false;
}

function refuseOutsiders(
  name: string,
  { network_mode, pid, ipc, volumes_from, external_links, provider }: ModelService,
): void {
  const isForeign = (value: unknown): boolean => /(^|,)container:/.test(`${value}`);
  const keys = {
    network_mode: network_mode !== undefined && !/^(bridge|none|service:.*)$/.test(network_mode),
    pid: isForeign(pid),
    ipc: isForeign(ipc),
    volumes_from: isForeign(volumes_from),
    external_links,
    provider,
  };
  const [key] = Object.entries(keys).find(([, isUsed]) => isUsed) ?? [];
  if (key === undefined) return;
  throw new Error(
    `"${key}" of ${name} reaches outside the project; start the project yourself, and attach with "compose: { project: NAME }"`,
  );
}
