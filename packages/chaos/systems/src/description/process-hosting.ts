import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { type AttachedCommand, type Experiment, type PrepareRequest, usualTolerance } from '@qflow/core';
import type { AttachOptions } from '../command/attached.ts';
import { command } from '../command/command.ts';
import { type DeployOptions, keysOfOffers, offersOf } from '../command/deployed.ts';
import { rollingUpgrade } from '../experiments/upgrade/rolling-upgrade.ts';
import type { Hosting, HostingKind } from '../http/hosting.ts';
import { type Called, calledAt } from '../http/leader.ts';
import { filledIn, tellsPeers } from '../http/placeholders.ts';
import type { NodePlace } from '../system/place.ts';
import { formationKeysIn } from './formation/schema.ts';
import type { WrittenSystem } from './schema.ts';
import { writtenSystemSchema } from './schema.ts';
import { needsServicesHosting, servicesHosting } from './services/hosting.ts';

/** Hosts a description as processes of this machine. @param base where relative paths start */
export function processHosting(system: WrittenSystem, base: string): Hosting {
  const { start, tls, ipv6 = false } = system;
  const host = needsServicesHosting(system) ? servicesHosting : nodesHosting;
  const { target, ...hosting } = host(system, resolve(base, system.directory ?? '.'));
  const isPlain = start !== undefined && tls === undefined && !ipv6;
  return {
    ...hosting,
    target: {
      ...target,
      ...(hasPeers(system) && { hasPeers: true }),
      ...(start && { offers: offersOf(system), keys: keysOfOffers }),
      prepare: async (request) => target.prepare(ipv6 ? onIpv6(request) : request),
    },
    env: { ...system.env, ...system.tests?.env },
    ...(isPlain ? { hint: 'a node that listens on ::1 needs "ipv6: true", and one with HTTPS needs "tls"' } : {}),
  };
}

/** Nodes on ::1 have no addresses in a network namespace. */
function hasPeers(system: WrittenSystem): boolean {
  const { nodes, start = [], env, leader, ipv6 } = system;
  const isTold = [...start, ...Object.values(env)].some(tellsPeers) || formationKeysIn(system).length > 0;
  return typeof nodes === 'number' && nodes > 1 && !ipv6 && (isTold || leader !== undefined);
}

function nodesHosting(system: WrittenSystem, directory: string): Hosting {
  const { tolerates, start } = system;
  const { nodes, called, experiments } = nodesOf(system, directory);
  const target = command({
    ...('attach' in nodes ? {} : { size: Number(system.nodes) }),
    tolerance: (size) => tolerates ?? usualTolerance(size, system.byzantine),
    nodes,
  });
  return {
    target,
    directory,
    called,
    experiments,
    ...(start === undefined ? {} : { program: { name: start[0]!, directory } }),
  };
}

function onIpv6(request: PrepareRequest): PrepareRequest {
  if ((request.hostOf?.(0) ?? '127.0.0.1') === '127.0.0.1') return { ...request, hostOf: () => '::1' };
  throw new RangeError('this environment gives nodes IPv4 addresses only; remove "ipv6", or use --env processes');
}

interface Nodes {
  readonly nodes: DeployOptions | AttachOptions;
  /** How they may be called in an answer, once it is known. */
  called(): readonly Called[];
  readonly experiments: readonly Experiment[];
}

function nodesOf(system: WrittenSystem, directory: string): Nodes {
  const { nodes, start = [], upgrade, downgrade = true, labels } = system;
  if (Array.isArray(nodes)) {
    const called = calledAt(
      nodes.map(({ url }, index) => {
        const { hostname, port } = new URL(url);
        return { name: `n${index + 1}`, host: hostname, ports: port === '' ? [] : [Number(port)] };
      }),
    );
    return { nodes: running(nodes, system.env, directory), called: () => called, experiments: [] };
  }
  let places: readonly NodePlace[] = [];
  const startBy =
    (words: readonly string[]): DeployOptions['start'] =>
    (_, place) => {
      places = place.nodes;
      return started(words, system.env, place, directory);
    };
  const rolling =
    upgrade === undefined
      ? undefined
      : rollingUpgrade({ nodes: Number(nodes), start: startBy(start), next: startBy(upgrade), back: downgrade });
  return {
    nodes: {
      start: rolling?.start ?? startBy(start),
      listensAt: (place) => `${system.tls === undefined ? 'http' : 'https'}://${place.address()}`,
      labels,
      ...(system.port === undefined ? {} : { port: system.port }),
    },
    called: () => calledAt(places),
    experiments: rolling === undefined ? [] : [rolling.experiment],
  };
}

function started(
  [program = '', ...words]: readonly string[],
  env: WrittenSystem['env'],
  place: NodePlace,
  directory: string,
): ReturnType<DeployOptions['start']> {
  const fill = (text: string): string => filledIn(text, place);
  return {
    executable: program,
    arguments: words.map(fill),
    environment: Object.fromEntries(Object.entries(env).map(([variable, value]) => [variable, fill(value)])),
    directory,
  };
}

type RunningNode = Extract<WrittenSystem['nodes'], readonly unknown[]>[number];

const running = (
  nodes: readonly RunningNode[],
  environment: WrittenSystem['env'],
  directory: string,
): AttachOptions => ({
  attach: nodes.map(
    ({ url, pid, start: [executable, ...words] = [] }): AttachedCommand => ({
      pid: typeof pid === 'number' ? pid : pidIn(resolve(directory, pid)),
      ...(typeof pid === 'number' ? {} : { pidFile: resolve(directory, pid) }),
      endpoint: url,
      ...(executable === undefined ? {} : { start: { executable, arguments: words, environment, directory } }),
    }),
  ),
});

function pidIn(file: string): number {
  if (!existsSync(file)) throw new RangeError(`there is no file ${file}, which is to hold the number of a process`);
  const pid = Number(readFileSync(file, 'utf8').trim().split('\n')[0]);
  if (Number.isSafeInteger(pid) && pid > 0) return pid;
  throw new RangeError(`${file} holds no number of a process`);
}

export const processHostingKind: HostingKind = { key: 'nodes', schema: writtenSystemSchema, host: processHosting };
