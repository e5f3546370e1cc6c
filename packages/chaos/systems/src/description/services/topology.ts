import { type Service, usualTolerance } from '@qflow/core';
import { hasStandIn, type Rule } from '@qflow/outside';
import { presets } from '../../presets/catalogue.ts';
import { type FormationKeys, formationTexts } from '../formation/schema.ts';
import { keepsData, protocolOf } from './external.ts';
import { referencesIn, withoutForeignBraces } from './references.ts';
import type { CommandService, WrittenService } from './schema.ts';

/** The service that `start` runs, and that gets the requests. */
export const SERVER = 'server';

/** The service that stands for all hosts with a stub or a recording. */
export const OUTSIDE = 'outside';

/** It has no process, since the tool plays it. */
const standIn: CommandService = { start: [], env: {} };

/** The keys of a description that say which processes run. */
export interface Processes extends Omit<CommandService, 'start'>, FormationKeys {
  readonly nodes: number | readonly { readonly start?: readonly string[] | undefined }[];
  readonly start?: readonly string[] | undefined;
  readonly upgrade?: readonly string[] | undefined;
  readonly before?: readonly (readonly string[])[] | undefined;
  readonly commands?: Readonly<Record<string, readonly string[]>> | undefined;
  readonly services?: Readonly<Record<string, WrittenService>> | undefined;
  readonly traffic?: { readonly port?: number | undefined } | undefined;
  readonly tests?: Pick<CommandService, 'env'> | undefined;
  readonly outside?: readonly Rule[] | undefined;
  readonly tolerates?: number | undefined;
  readonly byzantine?: boolean | undefined;
}

/** The server and then the other services, each command with the variables and files that it inherits from the target. */
export function definitionsOf(description: Processes): ReadonlyMap<string, WrittenService> {
  const { start = [], env, templates, port, stopSignal, services = {} } = description;
  const others = Object.entries(services).map(([name, service]) => {
    return [
      name,
      'start' in service
        ? { ...service, env: { ...env, ...service.env }, templates: { ...templates, ...service.templates } }
        : service,
    ] as const;
  });
  return new Map<string, WrittenService>([
    [SERVER, { start, env: { ...env, ...description.tests?.env }, templates, port, stopSignal }],
    // Dependencies start in this order, and may call it.
    ...(description.outside?.some(hasStandIn) ? [[OUTSIDE, standIn] as const] : []),
    ...others,
  ]);
}

/** The arguments, variables and templates of a service, in which placeholders count. */
export const textsOf = (service: WrittenService): readonly string[] =>
  'start' in service
    ? [
        ...service.start,
        ...Object.values(service.env),
        ...Object.values(service.templates ?? {}).map(withoutForeignBraces),
      ]
    : [];

export const calleeOf = (rule: Rule): string | undefined => (hasStandIn(rule) ? OUTSIDE : rule.service);

const fixedPortOf = (service: WrittenService): number | undefined => ('preset' in service ? service.port : undefined);

/**
 * Derives roles and calls from the placeholders: a service that another one names is a dependency.
 * So are a preset with a fixed port and a service under `outside`, which any command may call, and any preset beside tests.
 */
export function topologyOf(description: Processes): readonly Service[] {
  const { nodes, tolerates, before = [] } = description;
  const definitions = [...definitionsOf(description)];
  const names = (texts: readonly string[], name: string) =>
    texts.flatMap(referencesIn).some((one) => one.name === name && one.path !== 'data');
  const isOfTests = (service: WrittenService): boolean => description.tests !== undefined && 'preset' in service;
  const ofCommands = Object.values(description.commands ?? {}).flat();
  const isInitialized = formationTexts(description).some(({ text }) => text.includes('{data}'));
  const routed = (description.outside ?? []).map(calleeOf);

  return definitions.map(([name, service]): Service => {
    if (service === standIn)
      return {
        name,
        nodes: [name],
        role: 'dependency',
        tolerance: 0,
        calls: [],
        hasData: false,
        protocol: 'http',
        external: true,
        isStandIn: true,
      };
    const others = definitions.filter(([other]) => other !== name);
    const calls = others
      .filter(
        ([other, callee]) =>
          names(textsOf(service), other) ||
          (name === SERVER && (isOfTests(callee) || names(ofCommands, other))) ||
          ('start' in service && (fixedPortOf(callee) !== undefined || routed.includes(other))),
      )
      .map(([other]) => other);
    const isShared = [...before.flat(), ...definitions.flatMap(([, one]) => textsOf(one))].some((text) =>
      text.includes(`{${name}.data}`),
    );
    const hasData =
      ('preset' in service && keepsData(presets[service.preset].url(1))) ||
      isShared ||
      usesFolder(service) ||
      (name === SERVER && isInitialized);
    if (name === SERVER) {
      const count = Number(nodes);
      const servers = count === 1 ? [name] : Array.from({ length: count }, (_, index) => `${name}-${index + 1}`);
      return {
        name,
        nodes: servers,
        role: 'server',
        tolerance: tolerates ?? usualTolerance(count, description.byzantine),
        calls,
        hasData,
      };
    }
    const mentions = [...before.flat(), ...ofCommands, ...others.flatMap(([, other]) => textsOf(other))];
    const protocol = protocolBy(name, service, mentions);
    const fixedPort = fixedPortOf(service);
    return {
      name,
      nodes: [name],
      role:
        names(mentions, name) || fixedPort !== undefined || isOfTests(service) || routed.includes(name)
          ? 'dependency'
          : 'worker',
      tolerance: 0,
      calls,
      hasData,
      ...(protocol === undefined ? {} : { protocol }),
      ...(fixedPort === undefined ? {} : { fixedPort }),
      ...('url' in service ? { external: true } : {}),
    };
  });
}

/** The path of a filled template is no sign that a service stores anything. */
function usesFolder(service: WrittenService): boolean {
  const files = 'start' in service ? Object.keys(service.templates ?? {}) : [];
  const paths = textsOf(service).flatMap((text) => text.split('{data}').slice(1));
  return paths.some((path) => !files.some((name) => path.split(/[\s"']/)[0] === `/${name}`));
}

/** The callers of a command show its protocol by the scheme that they put before its host. */
function protocolBy(name: string, service: WrittenService, mentions: readonly string[]): Service['protocol'] {
  if ('preset' in service) return presets[service.preset].protocol;
  if ('url' in service) return protocolOf(service.url);
  const text = mentions.join(' ');
  if (service.ready !== undefined || text.includes(`{${name}}`)) return 'http';
  const scheme = new RegExp(`([a-z][a-z\\d+]*)://[^\\s/]*\\{${name}\\.port\\}`).exec(text)?.[1];
  return scheme === undefined ? undefined : protocolOf(`${scheme}://host`);
}
