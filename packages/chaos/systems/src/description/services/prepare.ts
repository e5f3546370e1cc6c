import { rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { CoverageLog, serverVariables, stacksFileBeside } from '@qflow/adapters';
import {
  type CommandSpecification,
  type DataCopy,
  type PreparedTarget,
  type PrepareRequest,
  type Service,
  startTimeoutMs,
} from '@qflow/core';
import { hostClock, inherited } from '@qflow/host';
import { normalHost } from '@qflow/outside';
import type { CommandEnd, Hosting } from '../../http/hosting.ts';
import { HttpObserver } from '../../http/observe.ts';
import { filledIn, tellsHost } from '../../http/placeholders.ts';
import { presets } from '../../presets/catalogue.ts';
import { probe } from '../../presets/ping.ts';
import type { Command } from '../../presets/preset.ts';
import { restoreSnapshot, type Snapshot } from '../../presets/snapshot.ts';
import type { NodePlace } from '../../system/place.ts';
import { Formation } from '../formation/formation.ts';
import { formationKeysIn } from '../formation/schema.ts';
import type { WrittenSystem } from '../schema.ts';
import { type OpenEgress, openEgress } from './egress.ts';
import { addressOf, movedTo } from './external.ts';
import { removeFiles, writeFiles } from './files.ts';
import { areCopyable, copyOf, type Migrated } from './migrated.ts';
import { withServices } from './references.ts';
import type { CommandService, WrittenService } from './schema.ts';
import { placeBeside } from './second-instance.ts';
import type { StoreContainers } from './store-containers.ts';
import { definitionsOf, SERVER, textsOf } from './topology.ts';

export interface Deployment extends NonNullable<Hosting['coverage']> {
  readonly description: WrittenSystem;
  readonly services: readonly Service[] | undefined;
  /** The target's working directory. */
  readonly directory: string;
  readonly places: readonly NodePlace[];
  readonly trafficPort?: number | undefined;
  readonly secrets: Set<string>;
  readonly refusesOutside: boolean;
  /** With `reuse`, all deployments of a run share this. Null: the data has proved not to be copyable. */
  readonly copy?: { readonly runId: string; migrated?: Migrated | null } | undefined;
}

interface ServiceNode {
  readonly place: NodePlace;
  readonly service: WrittenService;
  /** The URL at which it listens. */
  readonly url: string;
}

type Fill = (text: string) => string;

/** Of one deployment. */
export interface Addresses extends Pick<Deployment, 'trafficPort'> {
  readonly egress: OpenEgress;
  /** As the first server gets its placeholders. */
  readonly fill: Fill;
  inboxOf(service: string): string | undefined;
  runCommand(name: string, signal: AbortSignal): Promise<CommandEnd>;
}

const beforeWithinMs = 120_000;
/** A case ends the second instance of a node, or one of `commands`, long before. */
const SECOND_LIVES_MS = 3_600_000;
const POLL_MS = 20;
/** The end of the output of `before`, whose last line requests may take fields of. */
export const MOST_PRINTED = 65_536;

/** Creates the data of the presets, and gives each node a command in which the other services have the addresses of its links. */
export async function prepareServices(
  deployment: Deployment,
  { run, linkAddress, tapsCalls, directory: own = '', privateDirectory = own }: PrepareRequest,
  containers: StoreContainers,
): Promise<PreparedTarget & { readonly addresses: Addresses }> {
  if (run === undefined || linkAddress === undefined) throw new Error('Services need --env processes or namespaces');
  const { description, services, directory, copy, trafficPort, secrets, refusesOutside } = deployment;
  const nodes = nodesOf(deployment);
  const nodeOf = (service: string) => nodes.find(({ place }) => place.service === service);
  const inboxOf = (name: string): string | undefined => {
    const { service, place } = nodeOf(name) ?? {};
    return service && 'preset' in service ? presets[service.preset].inboxUrl?.(place!) : undefined;
  };
  const servers = nodes[0]!.place.nodes.map(({ index }) => nodes[index]!);
  const formation = new Formation(description, {
    places: servers.map(({ place }) => place),
    run,
    privateDirectory,
    commandOf: (start, place) =>
      commandOf({ start, env: description.env }, overLinks({ ...nodes[place.index]!, place })),
  });
  const filler =
    (place: NodePlace, urlOf: (callee: ServiceNode) => string): Fill =>
    (written) => {
      const text = place.index < servers.length ? formation.fill(written, place) : written;
      return withServices(
        filledIn(trafficPort ? text.replaceAll('{traffic.url}', `http://127.0.0.1:${trafficPort}`) : text, place),
        (name) => nodeOf(name) && urlOf(nodeOf(name)!),
        (name, part) => (part === 'data' ? nodeOf(name)?.place.data : inboxOf(name)),
      );
    };
  const overLinks = ({ place, url }: ServiceNode): Fill =>
    filler(place, (callee) =>
      callee.place.service === place.service ? url : movedTo(callee.url, linkAddress(place.index, callee.place.index)),
    );
  const writeFilesOf = ({ service, place }: ServiceNode, fill: Fill): void => {
    if ('start' in service) writeFiles(service.templates ?? {}, place.data, fill);
  };

  const removeAllFiles = (): void => {
    for (const { service, place } of nodes) if ('start' in service) removeFiles(service.templates ?? {}, place.data);
  };

  const initialize = async (from?: DataCopy): Promise<void> => {
    for (const { service, place } of nodes) {
      const container = containers.of(place);
      if (from?.has(place.index)) restoreSnapshot(from.get(place.index) as Snapshot, place.data);
      else if ('preset' in service)
        await presets[service.preset].initialize?.(place, container?.run ?? run, service.settings, container?.image);
      container?.handOverData();
    }
    await formation.setUp();
    for (const node of nodes) writeFilesOf(node, overLinks(node));
  };
  const migrated = copy?.migrated;
  await initialize(migrated?.data);

  const { outside: rules } = description;
  // In the environment `namespaces` no route leads out.
  const hasEgress = normalHost(nodes[0]!.place.host) === 'localhost' && (refusesOutside || tapsCalls);
  const refusesSockets = refusesOutside && !description.allowOutsideCalls;
  const egress: OpenEgress = hasEgress
    ? await openEgress({
        rules,
        refusesOutside,
        refusesSockets,
        services: services ?? [],
        nodes,
        linkAddress,
        trafficPort,
        secrets,
      })
    : { byNode: [] };
  const { outside } = egress;
  // The tests need the real results of the start, such as a customer that a seed creates.
  outside?.setRecording(true);

  function commandOf(service: CommandService, fill: Fill): Command {
    const [executable = '', ...words] = service.start.map(fill);
    const variables = Object.entries(service.env).map(([name, value]) => [name, fill(value)]);
    // Python would hold back the log lines that explain a failure.
    const environment = { PYTHONUNBUFFERED: '1', ...Object.fromEntries(variables) };
    return { executable, arguments: words, environment, directory: resolve(directory, service.directory ?? '.') };
  }

  const processOf = ({ service, place, url }: ServiceNode): Command & Partial<CommandSpecification> => {
    if ('url' in service) return { executable: '', arguments: [], environment: {} };
    if (hasNoProcess(service))
      return { executable: '', arguments: [], environment: {}, hasNoProcess: true, egress: egress.byNode[place.index] };
    const startsWithinMs = startTimeoutOf(service, description);
    if ('preset' in service) {
      const { command, stopSignal, settingsForReader, settingsWithoutCrashes } = presets[service.preset];
      const container = containers.of(place);
      const settings = {
        ...(tapsCalls && settingsForReader?.(container?.image)),
        ...(description.tests && settingsWithoutCrashes),
        ...service.settings,
      };
      const server = command(place, settings, container?.image);
      return { ...(container?.serve(server) ?? server), stopSignal, startsWithinMs };
    }
    const { role, calls = [] } = services?.find(({ name }) => name === place.service) ?? {};
    const isWorker = role === 'worker' && service.ready === undefined;
    const command = commandOf(service, overLinks({ service, place, url }));
    return {
      ...(refusesOutside || (tapsCalls && (calls.length > 0 || deployment.watched))
        ? withAdapters(command, deployment, egress, place.index)
        : command),
      stopSignal: service.stopSignal ?? 'SIGTERM',
      startsWithinMs,
      isWorker,
    };
  };

  /** The command of a server is made anew for each start: the occasion differs, and a peer with a new disk may have a new id. */
  function memberOf(node: ServiceNode): CommandSpecification {
    const { place } = node;
    const service = node.service as CommandService;
    const commandWith = (extra: readonly string[]) =>
      processOf({
        ...node,
        service: { ...service, start: formation.withPeerArguments([...service.start, ...extra], place) },
      });
    let command = commandWith([]);
    return {
      ...locationOf(node),
      ...command,
      get arguments() {
        return command.arguments;
      },
      get environment() {
        return command.environment;
      },
      async beforeStart() {
        if (formation.occasions.isWiped(place.index)) {
          await formation.initialize([place]);
          writeFilesOf(node, overLinks(node));
        }
        command = commandWith(formation.onStart(place));
      },
      ofRestart: () => commandWith(description.extraArguments?.restart ?? []),
      renewIdentity: (copy) => formation.renewIdentity(place, copy),
      afterWipe: () => formation.occasions.onWipe(place.index),
      afterExit: async () => formation.occasions.onExit(place.index),
    };
  }
  const isFormed = formationKeysIn(description).length > 0 || description.mayLoseDisk === true;

  const { before = [], env, startsWithin = 0 } = description;
  const server = nodes[0]!;
  let output = '';
  const beforeOf = (index: number, fill: Fill): Command => {
    const command = commandOf({ start: before[index]!, env }, fill);
    return refusesOutside || deployment.watched
      ? withAdapters(command, deployment, egress, server.place.index, 'before')
      : command;
  };
  const runBefore = (index: number, fill: Fill, signal?: AbortSignal, actsAs?: number): Promise<void> =>
    run({
      name: index === 0 ? 'before' : `before.${index + 1}`,
      command: beforeOf(index, fill),
      withinMs: Math.max(beforeWithinMs, startsWithin),
      signal,
      actsAs,
      startsUntil: 'exit',
      onOutput(text) {
        output = (output + text).slice(-MOST_PRINTED);
      },
    });
  const runSecond = async (name: string, signal: AbortSignal, onListening: () => void): Promise<void> => {
    const first = nodes.find(({ place }) => place.name === name)!;
    const service = first.service as CommandService;
    if (service.port !== undefined) throw new Error(`both would need port ${service.port}; pass {port} to the program`);
    const place = await placeBeside(first.place);
    const second = { service, place, url: movedTo(first.url, { ...addressOf(first.url), port: place.port() }) };
    writeFilesOf(second, overLinks(second));
    const command = processOf(second);
    let isOver = false;
    const listening = (async () => {
      while (!isOver && !command.isWorker && !(await observe(second, second.url, 1_000)).answered)
        await hostClock.sleep(POLL_MS);
      if (!isOver) onListening();
    })();
    try {
      await run({
        name: place.name,
        command,
        withinMs: SECOND_LIVES_MS,
        signal,
        actsAs: first.place.index,
        startsUntil: listening,
      });
    } finally {
      isOver = true;
      await listening;
      rmSync(place.data, { recursive: true, force: true });
    }
  };
  const runCommand = async (name: string, signal: AbortSignal): Promise<CommandEnd> => {
    const { index } = server.place;
    const plain = commandOf({ start: description.commands![name]!, env }, overLinks(server));
    let exitCode: number | null | undefined;
    try {
      await run({
        name: `command.${name}`,
        command: withAdapters(plain, deployment, egress, index, `the command ${name}`),
        withinMs: SECOND_LIVES_MS,
        signal,
        actsAs: index,
        onExit(code) {
          exitCode = code;
        },
      });
      return { exitCode: 0 };
    } catch (thrown) {
      if (exitCode === undefined) throw thrown;
      return signal.aborted ? { exitCode } : { exitCode, error: (thrown as Error).message };
    }
  };
  const copyData = (): void => {
    removeAllFiles();
    const data = copyOf(nodes);
    copy!.migrated = data && { data, output };
    for (const node of nodes) writeFilesOf(node, overLinks(node));
  };

  return {
    command: (index) =>
      isFormed && index < servers.length
        ? memberOf(nodes[index]!)
        : { ...locationOf(nodes[index]!), ...processOf(nodes[index]!) },
    async observe(node, endpoint, withinMs) {
      const seen = await observe(nodes[node.index]!, endpoint, withinMs);
      if (seen.answered) await containers.of(nodes[node.index]!.place)?.onReady();
      return { node, ...seen };
    },
    setUp: async () => outside?.setRecording(false),
    async close() {
      egress.close?.();
      formation.close();
      removeAllFiles();
      await containers.close();
    },
    addresses: { trafficPort, egress, inboxOf, runCommand, fill: overLinks(server) },
    copyData: copy && migrated === undefined && before.length > 0 && areCopyable(nodes) ? copyData : undefined,
    beforeOutput: migrated?.output,
    firstStart: {
      commands: before.length,
      initialize(from) {
        outside?.provider.memory.clear();
        return initialize(from);
      },
      copyOf(stopped) {
        const own = stopped.map(({ index }) => nodes[index]!);
        return (areCopyable(own) && copyOf(own)) || undefined;
      },
      run: (index, signal) => runBefore(index, overLinks(server), signal, server.place.index),
      runSecond,
    },

    async before(endpoints) {
      if (migrated) return;
      const direct = filler(server.place, ({ place, url }) => endpoints[place.index] ?? url);
      writeFilesOf(server, direct);
      for (const index of before.keys()) await runBefore(index, direct);
      writeFilesOf(server, overLinks(server));
    },
  };
}

/** The adapters tell the source line of a failed call, and keep a process to its addresses. */
function withAdapters(
  command: Command,
  { directory, places, watched }: Deployment,
  { outside, byNode }: OpenEgress,
  index: number,
  service = places[index]!.service ?? SERVER,
) {
  const stacksFile = stacksFileBeside(places[0]!.data);
  const [egress, environment] = [byNode[index], { ...inherited(), ...command.environment }];
  const variables = {
    ...serverVariables(
      {
        directory,
        stacksFile,
        egress,
        coverage: watched && { ...watched, service, logFile: new CoverageLog(stacksFile).path },
      },
      { ...command, environment },
    ),
    ...outside?.trust.variables(environment, command.directory ?? directory),
  };
  return { ...command, egress, environment: { ...command.environment, ...variables } };
}

export function startTimeoutOf(service: WrittenService, { startsWithin }: WrittenSystem): number {
  if ('url' in service) return 0;
  const usual = 'preset' in service ? presets[service.preset].startsWithinMs : undefined;
  return startTimeoutMs({ startsWithinMs: service.startsWithin ?? startsWithin ?? usual });
}

function nodesOf({ description, places }: Deployment): readonly ServiceNode[] {
  const definitions = definitionsOf(description);
  return places.map((own) => {
    const { service: name = SERVER } = own;
    const service = definitions.get(name)!;
    const place = { ...own, nodes: places.filter((peer) => peer.service === own.service) };
    if ('url' in service) return { place, service, url: service.url };
    if ('preset' in service) return { place, service, url: presets[service.preset].url(place.port()) };
    // In a namespace, a program that is not told its address listens on loopback, or everywhere.
    const knowsHost =
      place.host === '::1' ||
      [...textsOf(service), ...(name === SERVER ? (description.initialize?.flat() ?? []) : [])].some(tellsHost);
    const scheme = name === SERVER && description.tls !== undefined ? 'https' : 'http';
    return { place, service, url: `${scheme}://${knowsHost ? place.address() : `127.0.0.1:${place.port()}`}` };
  });
}

function locationOf({ place: { data }, url }: ServiceNode): Omit<CommandSpecification, keyof Command> {
  const eventsFile = join(dirname(data), 'events.jsonl');
  writeFileSync(eventsFile, '');
  const listening = { link: addressOf(url), endpoint: url };
  return { dataDirectory: data, logFile: join(data, 'log'), eventsFile, listening, listens: () => null };
}

/** The place of the tests, or the stand-in of `outside`. */
const hasNoProcess = (service: WrittenService): boolean => 'start' in service && service.start.length === 0;

function observe({ service, place, url }: ServiceNode, endpoint: string, withinMs: number) {
  if (hasNoProcess(service)) return { answered: true };
  if ('preset' in service) return probe(addressOf(endpoint), presets[service.preset].ping, withinMs);
  if ('url' in service || service.ready === undefined) {
    return probe(addressOf(endpoint), endpoint === url ? 'open' : 'open-behind-gateway', withinMs);
  }
  return new HttpObserver({ ready: service.ready, headers: {}, called: () => [] }).observe(
    endpoint,
    withinMs,
    place.name,
  );
}
