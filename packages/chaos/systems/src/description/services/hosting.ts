import { resolve } from 'node:path';
import { type Cluster, clusterNodesOf, reachedBy, type Service, type Target } from '@qflow/core';
import { lineOf } from '../../command/command.ts';
import { offersOf, unusedIn } from '../../command/deployed.ts';
import type { Hosting } from '../../http/hosting.ts';
import { calledAt } from '../../http/leader.ts';
import { tellsPeers } from '../../http/placeholders.ts';
import { readsOnlyByKey, refusesOutsideCalls } from '../../http/refusal.ts';
import { presets } from '../../presets/catalogue.ts';
import { ownLabels } from '../../system/labels.ts';
import { type NodePlace, placesFor, unclaimedPorts } from '../../system/place.ts';
import { type NeededProgram, whyMissing } from '../../system/program.ts';
import { WrongSetting } from '../../system/wrong-setting.ts';
import { formationKeysIn } from '../formation/schema.ts';
import type { WrittenSystem } from '../schema.ts';
import { addressOf } from './external.ts';
import { withTemplates } from './files.ts';
import { mistakeInProcesses } from './mistakes.ts';
import { type Addresses, type Deployment, prepareServices, startTimeoutOf } from './prepare.ts';
import type { PresetService, WrittenService } from './schema.ts';
import { openStoreContainers } from './store-containers.ts';
import { calleeOf, definitionsOf, SERVER, textsOf, topologyOf } from './topology.ts';

/** A key-value store without services keeps the node names n1, n2 and so on. */
const isApplication = (description: WrittenSystem): boolean =>
  description.services !== undefined || !readsOnlyByKey(description);

export const needsServicesHosting = (description: WrittenSystem): boolean =>
  (description.start ?? description.tests) !== undefined &&
  description.upgrade === undefined &&
  (isApplication(description) ||
    formationKeysIn(description).length > 0 ||
    (description.before ?? description.files ?? description.stopSignal) !== undefined);

/** Hosts a server with its dependencies and workers as processes of this machine. */
export function servicesHosting(written: WrittenSystem, directory: string): Hosting {
  const description = withTemplates(written, directory);
  const mistake = mistakeInProcesses(description);
  if (mistake !== undefined) throw new WrongSetting(mistake.path.map(String), mistake.message);
  const definitions = definitionsOf(description);
  const topology = topologyOf(description);
  const services = isApplication(description) ? topology : undefined;
  const byIndex = clusterNodesOf({ services: topology }, 0).map(({ service }) => definitions.get(service!)!);
  const servers = topology[0]!;
  const hasPeers =
    servers.nodes.length > 1 && (textsOf(byIndex[0]!).some(tellsPeers) || formationKeysIn(description).length > 0);
  const timeouts = byIndex.map((one) => startTimeoutOf(one, description));
  const program = programsOf(description, directory).find((needed) => whyMissing(needed) !== null);
  let places: readonly NodePlace[] = [];
  let copy: Deployment['copy'];
  /** By the folder of the first server. */
  const deployed = new Map<string | undefined, Addresses>();
  const deploymentOf = (cluster: Cluster) => deployed.get(cluster.locate?.(cluster.nodes[0]!).dataDirectory);
  const { tests, outside = [] } = description;
  const secrets = new Set<string>();
  const coverage: Hosting['coverage'] = {};
  const refusesOutside = refusesOutsideCalls(description, description.services !== undefined);

  return {
    directory,
    deployments: {
      areReused: description.reuse === true,
      whyNotTwo: (environment, hasSandbox = false) => whyNotTwo(description, environment, hasSandbox),
    },
    trafficPortOf: (cluster) => deploymentOf(cluster)?.trafficPort,
    ...(tests && {
      tests: {
        ...tests,
        filled: (text, cluster) => deploymentOf(cluster)!.fill(text),
        // Without `outside`, the adapters of tests ask the tool about each address.
        egressOf: (cluster) => description.outside && deploymentOf(cluster)!.egress.byNode[0],
        portsOf(cluster) {
          const { ports = [], routes = [] } = deploymentOf(cluster)!.egress.byNode[0] ?? {};
          return [...ports, ...routes.map(({ to }) => to)];
        },
      },
    }),
    runCommand: (name, cluster, signal) => deploymentOf(cluster)!.runCommand(name, signal),
    inboxOf: (service, cluster) => deploymentOf(cluster)?.inboxOf(service),
    refusesOutside,
    outsideOf: (cluster) => deploymentOf(cluster)?.egress.outside,
    secrets,
    coverage,
    tellsTrafficUrl: byIndex.flatMap(textsOf).some((text) => text.includes('{traffic.url}')),
    called: () => calledAt(places.slice(0, servers.nodes.length)),
    ...(program === undefined ? {} : { program }),
    target: {
      services,
      size: byIndex.length,
      tolerance: () => servers.tolerance,
      offers: offersOf(description),
      refuses: refusalsOf(topology),
      startsWithinMs: Math.max(...timeouts),
      isStartTimeoutDefault: [description, ...byIndex].every((one) => 'url' in one || one.startsWithin === undefined),
      ...(hasPeers && !description.ipv6 && { hasPeers: true }),
      ...(hasPeers || services === undefined ? { dialsDirectly: true } : {}),
      // A network namespace has no route to a server outside it.
      ...(tests || outside.some(calleeOf) || topology.some(({ external }) => external)
        ? { environment: 'processes' }
        : {}),
      labels: async () => ({ origin: 'run', ...ownLabels(), ...description.labels }),
      commandLine: (index) =>
        (index === 0 && tests ? tests.run.map(line).join(', then ') : describe(byIndex[index]!)) +
        (index === 0 && description.before ? ` (before it: ${description.before.map(line).join(', then ')})` : ''),

      async prepare(request) {
        const dataOf = (index: number): string => unusedIn(resolve(request.directory ?? '', `node-${index + 1}`));
        const ports = byIndex.map((service) => ('start' in service ? service.port : undefined));
        const own = await placesFor({ ...request, services }, dataOf, ports);
        const { runId = '' } = request;
        // Each deployment has to show which changed code its `before` runs.
        if (description.reuse === true && !coverage.watched && copy?.runId !== runId) copy = { runId };
        const trafficPort = description.traffic && (description.traffic.port ?? (await unclaimedPorts(1)));
        const containers = await openStoreContainers(byIndex, own, request);
        const { addresses, ...prepared } = await prepareServices(
          { description, services, directory, places: own, copy, trafficPort, secrets, refusesOutside, ...coverage },
          request,
          containers,
        ).catch((thrown) => containers.close().then(() => Promise.reject(thrown)));
        deployed.set(own[0]!.data, addresses);
        places = own;
        return prepared;
      },
    },
  };
}

function whyNotTwo(description: WrittenSystem, environment: string, hasSandbox: boolean): string | null {
  for (const [name, service] of definitionsOf(description)) {
    if ('url' in service) return `all deployments would share ${name}, which is named by "url"`;
    // `before` and the tests dial the port of a preset from outside the namespaces, but from inside a sandbox.
    if (service.port !== undefined && ('preset' in service ? !hasSandbox : environment !== 'namespaces'))
      return `${name} has the fixed port ${service.port}`;
  }
  if (description.traffic?.port !== undefined) return `"traffic" has the fixed port ${description.traffic.port}`;
  if (description.traffic?.run === 'manual') return 'manual traffic is recorded only once';
  if (description.leader !== undefined) return '"leader" tells the nodes of one deployment only';
  const isStored = topologyOf(description).some(({ hasData }) => hasData);
  return isStored || (description.write ?? description.operations ?? description.traffic) === undefined
    ? null
    : 'no service is a preset or uses {data}, so all deployments may share one store';
}

const refusalsOf =
  (services: readonly Service[]): NonNullable<Target['refuses']> =>
  ({ needs, nodes }) => {
    // The victims of an earlier entry are known only when it is due.
    const isRelative = typeof nodes === 'object' && ('sameAs' in nodes || 'nextTo' in nodes);
    const external = reachedBy(nodes, services).find((service) => service.external);
    if (isRelative || external === undefined || needs.every((need) => need.startsWith('links.'))) return null;
    return `${external.name} ${external.isStandIn ? 'has no process' : 'is named by "url"'}, so only its links can fail`;
  };

function programsOf(description: WrittenSystem, base: string): readonly NeededProgram[] {
  const { before, env, commands = {} } = description;
  const ofServices = [...definitionsOf(description)].flatMap(([name, service]): readonly NeededProgram[] => {
    const saidIn = name === SERVER ? {} : { saidIn: `target.services.${name}` };
    if ('url' in service) return [];
    if ('preset' in service) return [{ ...programOf(service), ...saidIn }];
    const [program] = (name === SERVER && description.tests?.run[0]) || service.start;
    if (program === undefined) return [];
    // `before` or `prepare` may build the program.
    const isKnownLater =
      'PATH' in service.env || ((before ?? description.prepare) !== undefined && program.includes('/'));
    return isKnownLater ? [] : [{ name: program, directory: resolve(base, service.directory ?? '.'), ...saidIn }];
  });
  if ('PATH' in env) return ofServices;
  const ofCommands = Object.entries(commands).flatMap(([name, [program = '']]) =>
    before !== undefined && program.includes('/')
      ? []
      : { name: program, directory: base, saidIn: `target.commands.${name}` },
  );
  if (before === undefined) return [...ofServices, ...ofCommands];
  return [...ofServices, ...ofCommands, { name: before[0]![0]!, directory: base, saidIn: 'target.before' }];
}

const programOf = ({ preset, image }: PresetService): NeededProgram =>
  image === undefined ? presets[preset].program() : { name: 'docker', install: 'an installation of Docker' };

function describe(service: WrittenService): string {
  if ('start' in service)
    return service.start.length > 0 ? line(service.start) : '(the tool answers for the hosts under "outside")';
  if ('preset' in service) {
    const settings = Object.entries(service.settings).map(([name, value]) => `${name}=${value}`);
    return line([programOf(service).name, ...(service.image ? ['run', service.image] : []), ...settings]);
  }
  const { host, port } = addressOf(service.url);
  return `(runs already at ${host}:${port}; the run writes to it, and only its links fail)`;
}

const line = ([executable = '', ...words]: readonly string[]): string => lineOf({ executable, arguments: words });
