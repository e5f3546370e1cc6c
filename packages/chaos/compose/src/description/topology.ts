import { CLIENTS, type ComposeProject, type DirectedLink, type Service, usualTolerance } from '@qflow/core';
import { WrongSetting } from '@qflow/systems';
import { type Model, replicasOf, restartPolicyOf, tmpfsOf } from './model.ts';
import { isStore, mentionsOf, networksOf, rolesOf } from './roles.ts';
import type { ComposeDescription } from './schema.ts';
import { protocolOf } from './stores.ts';

/** A service of the target, and the Compose service behind each of its nodes. */
export interface Part extends Service {
  readonly members: readonly (ComposeProject['containers'][number] & { readonly replica: number })[];
  /** Its role and the reason for it, in one line. */
  readonly explanation: string;
  /** The URL that its callers use, with their credentials. */
  readonly url?: string | undefined;
}

/**
 * The entry services are the first part, together.
 * @param observed the connections of a trial, between Compose services
 */
export function partsOf(
  model: Model,
  jobs: readonly string[],
  {
    entry,
    tolerates,
    byzantine,
    services: stated = {},
    compose,
  }: Pick<ComposeDescription, 'entry'> & Partial<ComposeDescription>,
  observed: readonly DirectedLink[] = [],
): readonly Part[] {
  const running = Object.keys(model.services).filter(
    (name) => !jobs.includes(name) && replicasOf(model.services[name]!) > 0,
  );
  const entries = entry.map(({ service }) => service);
  checkEntries(model, entries, running);
  checkStated(model, stated, entries, running);
  const others = running.filter((name) => !entries.includes(name));
  const [serviceName, nodeName] = [uniqueNames(), uniqueNames()];
  const names = new Map([...entries, ...others].map((name) => [name, serviceName(name)]));
  const roles = rolesOf(model, { entries, running, stated, observed });

  function mayExit(name: string): Part['members'][number]['mayExit'] {
    if (stated[name]?.allowsExits) return 'always';
    const service = model.services[name]!;
    const isUnmarked =
      (compose?.project ?? compose?.jobs ?? stated[name]?.role ?? service.ports ?? service.healthcheck) === undefined;
    const isUncalled = running.every((other) => mentionsOf(name, service, model.services[other]!).length === 0);
    const staysDown = /^(no|on-failure)/.test(restartPolicyOf(service));
    return isUnmarked &&
      isUncalled &&
      staysDown &&
      !isStore(service) &&
      ['worker', 'dependency'].includes(`${roles.get(name)?.role}`)
      ? 'as-job'
      : undefined;
  }

  function part(services: readonly string[], portOf: (service: string) => number | undefined) {
    const members = services.flatMap((service) =>
      Array.from({ length: replicasOf(model.services[service]!) }, (_, replica) => ({
        service,
        replica,
        port: portOf(service),
        mayExit: mayExit(service),
      })),
    );
    const [tmpfs] = services.flatMap((name) => tmpfsOf(model.services[name]!, model) ?? []);
    return {
      name: services.length === 1 ? names.get(services[0]!)! : serviceName('cluster'),
      nodes: members.map(({ service, replica }) =>
        nodeName(names.get(service)! + (replicasOf(model.services[service]!) > 1 ? `-${replica + 1}` : '')),
      ),
      calls: others
        .filter((name) => services.some((one) => roles.get(name)!.callers.includes(one)))
        .map((name) => names.get(name)!),
      members,
      ...(tmpfs !== undefined && { tmpfs, volatile: true as const }),
    };
  }

  const servers = part(entries, (name) => entry.find(({ service }) => service === name)!.port);
  const tolerance = tolerates ?? usualTolerance(servers.nodes.length, byzantine);
  if (tolerance > servers.nodes.length)
    throw new WrongSetting(['tolerates'], `must be at most the ${servers.nodes.length} entry containers`);
  return [
    { ...servers, role: 'server', tolerance, explanation: `${servers.name}: entry` },
    ...others.map((name): Part => {
      const service = model.services[name]!;
      const mentions = running.flatMap((caller) => mentionsOf(name, service, model.services[caller]!));
      const url = mentions.find((one) => one.url)?.url;
      const { protocol, port: usual } = protocolOf(url, isStore(service) ? service.image : undefined);
      const { ports = [] } = service;
      const published = ports.find(({ target }) => target === usual) ?? ports[0];
      const port = mentions.find((one) => one.port)?.port ?? published?.target;
      const { role, reason, callers } = roles.get(name)!;
      return {
        ...part([name], () => port),
        role: callers.length > 0 ? 'dependency' : 'worker',
        ...(role === 'application' && { isBackend: true }),
        ...(role === 'tool' && { isTool: true }),
        ...(protocol && { protocol }),
        tolerance: 0,
        url,
        explanation: `${names.get(name)}: ${role}, since ${reason}`,
      };
    }),
  ];
}

function checkStated(
  { services }: Model,
  stated: NonNullable<ComposeDescription['services']>,
  entries: readonly string[],
  running: readonly string[],
): void {
  for (const [name, { role, allowsExits }] of Object.entries(stated)) {
    if (!running.includes(name))
      throw new WrongSetting(['services', name], `is none of the services that run: ${running.join(', ')}`);
    if (role !== undefined && entries.includes(name))
      throw new WrongSetting(['services', name, 'role'], 'an entry has no other role; remove this key');
    if (allowsExits && restartPolicyOf(services[name]!) === 'no')
      throw new WrongSetting(
        ['services', name, 'allowsExits'],
        `nothing would start ${name} again; give it "restart: always"`,
      );
  }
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
