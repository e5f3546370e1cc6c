import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Checker } from '@qflow/checkers';
import type { AttachedCommand, Experiment, PrepareRequest } from '@qflow/core';
import type { z } from 'zod';
import type { AttachOptions } from '../command/attached.ts';
import { command } from '../command/command.ts';
import type { DeployOptions } from '../command/deployed.ts';
import { withDescription } from '../description.ts';
import { noMisplacedValues } from '../misplaced.ts';
import type { NodePlace } from '../place.ts';
import { readBack } from '../read-back.ts';
import type { OwnSystem } from '../system/own-system.ts';
import { termsOf } from '../terms.ts';
import { answersUnderstood } from '../understood.ts';
import { rollingUpgrade } from '../upgrade/rolling-upgrade.ts';
import { httpClient } from './client.ts';
import { Elements } from './elements.ts';
import { type Called, calledAt } from './leader.ts';
import { HttpObserver } from './observe.ts';
import { filledIn } from './placeholders.ts';
import { type WrittenSystem, writtenSystemSchema } from './schema.ts';
import { loadTls } from './tls.ts';

/**
 * A system that is asked over HTTP, said as the `target:` of a configuration file says it.
 * @throws TypeError that names the setting which is wrong
 */
export function httpSystem(
  description: z.input<typeof writtenSystemSchema>,
): OwnSystem & { readonly checks: readonly Checker[] } {
  const { data, error } = writtenSystemSchema.safeParse(description);
  const issue = error?.issues[0];
  if (data !== undefined) {
    const system = writtenSystem(data, '.');
    return { ...system, target: withDescription(description, system.target) };
  }
  throw new TypeError(`${issue?.path.join('.') || 'the system'}: ${issue?.message}`);
}

/** The same, checked already. @param base where relative paths start */
export function writtenSystem(
  system: WrittenSystem,
  base: string,
): OwnSystem & { readonly checks: readonly Checker[] } {
  const { name, version, tolerates, headers, read, write, cas, nothing, mismatch, ready, leader, start } = system;
  const directory = resolve(base, system.directory ?? '.');
  const { nodes, called, experiments } = nodesOf(system, directory);
  const elements = new Elements();
  const tls = system.tls && loadTls(system.tls, directory);
  const isPlain = start !== undefined && tls === undefined && system.ipv6 !== true;
  const hint = isPlain ? 'a node that listens on ::1 needs "ipv6: true", and one with HTTPS needs "tls"' : undefined;
  const observer = new HttpObserver({ ready, leader, headers, tls, called, hint });
  const target = command({
    name,
    version,
    ...('attach' in nodes ? {} : { size: Number(system.nodes) }),
    workloads: ['register', 'set'],
    tolerance: (size) => tolerates ?? Math.floor((size - 1) / 2),
    nodes,
    client: (request, naming) =>
      httpClient(
        { templates: { read, write, cas }, headers, naming, elements, called, nothing, mismatch, tls },
        request,
      ),
    observe: (endpoint, withinMs, node) => observer.observe(endpoint, withinMs, node.name),
  });
  return {
    target: {
      ...target,
      ...termsOf(system),
      prepare: async (request) => target.prepare(system.ipv6 === true ? onIpv6(request) : request),
      preflight: async (request) => (await readBack(request)) ?? observer.whyNoLeader(request),
    },
    ...(start === undefined ? {} : { program: { name: start[0]!, directory } }),
    operations: ['read', 'write', ...(cas === undefined ? [] : ['cas'])],
    checks: [answersUnderstood(), noMisplacedValues()],
    experiments,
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
      mayLoseDisk: false,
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
