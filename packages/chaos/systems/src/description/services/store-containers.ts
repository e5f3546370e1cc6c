/**
 * A store in Docker is a node like an installed one. Its process is the `docker` program, and its port is published on loopback.
 *
 * Each start makes a new container, whose data lies in a volume: a folder that a virtual machine shares, as on macOS, is slow and has
 * other owners. The node's folder is copied into the volume before the server starts, and back after it has ended. So the tool fills,
 * copies and empties that folder as that of an installed server. The volume has no name, and is removed with its container.
 */
import { randomBytes } from 'node:crypto';
import { chmodSync, writeFileSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type CommandUndo, MAX_COMMAND_TIMEOUT_MS, type PrepareRequest } from '@qflow/core';
import { hostCommands } from '@qflow/host';
import { OWNER_LABEL, ROLE_LABEL } from '@qflow/host/programs';
import { presets } from '../../presets/catalogue.ts';
import { openImage, openLocalEngine, platformFlagOf } from '../../presets/image.ts';
import type { Command } from '../../presets/preset.ts';
import type { NodePlace } from '../../system/place.ts';
import { handOver } from '../../system/without-root.ts';
import type { PresetService, WrittenService } from './schema.ts';

type HostCommands = ReturnType<typeof hostCommands>;
type RunJob = NonNullable<PrepareRequest['run']>;
type StoreContainer = Awaited<ReturnType<typeof openContainer>>;

export interface StoreContainers {
  /** Undefined for a node without an image. */
  of(place: NodePlace): StoreContainer | undefined;
  close(): Promise<void>;
}

/** PostgreSQL refuses root. */
const NOBODY = 65_534;
const COPY_MS = 300_000;
/** The copies keep their owner, who is the user of the container. */
const START_WITH_DATA = `data=$1 accounts=$2; shift 2
docker create --name="$0" "$@" >/dev/null &&
  docker cp "$accounts" "$0:/etc/passwd" &&
  docker cp "$data" "$0:\${data%/*}" &&
  exec docker start --attach --interactive "$0"`;
/** The input closes with the tool. So the server ends even where the watchdog is killed too. */
const WHILE_INPUT_IS_OPEN = 'exec 3<&0; { cat <&3; kill -s "$0" 1; } >/dev/null 2>&1 & exec "$@"';

/** Writes the undo of each container before any starts. @param services by the index of their node */
export async function openStoreContainers(
  services: readonly WrittenService[],
  places: readonly NodePlace[],
  { runId = '', directory = '', run }: PrepareRequest,
): Promise<StoreContainers> {
  const commands = hostCommands({ runId, directory });
  const containers = new Map<number, StoreContainer>();

  async function close(): Promise<void> {
    try {
      await Promise.all([...containers.values()].map(({ undo }) => commands.undo(undo)));
    } finally {
      await commands.close();
    }
  }

  try {
    for (const [index, service] of services.entries()) {
      if ('preset' in service && service.image !== undefined)
        containers.set(index, await openContainer(service, places[index]!, commands, run!));
    }
  } catch (thrown) {
    await close();
    throw thrown;
  }
  return { of: ({ index }) => containers.get(index), close };
}

async function openContainer(service: PresetService, place: NodePlace, commands: HostCommands, run: RunJob) {
  const { data } = place;
  const preset = presets[service.preset];
  const engine = await openLocalEngine();
  const image = await openImage({ name: service.image!, platform: service.platform }, preset);
  const name = `qflow-chaos-${randomBytes(6).toString('hex')}`;
  const removal = ['rm', '--force', '--volumes', name];
  const undo: CommandUndo = {
    undo: 'command',
    fault: 'docker',
    on: name,
    run: { executable: 'docker', arguments: removal, environment: engine.variables, directory: '/' },
    timeoutMs: MAX_COMMAND_TIMEOUT_MS,
  };
  await commands.register(undo, Number.MAX_SAFE_INTEGER);

  const user = process.getuid!() === 0 ? `${NOBODY}:${NOBODY}` : `${process.getuid!()}:${process.getgid!()}`;
  // initdb looks its user up, and no image knows this one.
  const accounts = join(dirname(data), 'passwd');
  writeFileSync(accounts, `store:x:${user}::/tmp:/bin/sh\n`);
  chmodSync(accounts, 0o644);
  const handOverData = (): void => handOver(data, NOBODY);
  const copyOut = (path: string) => engine.run(['cp', `${name}:${data}/${path}`, data], { timeoutMs: COPY_MS });
  let hasLockFile = false;

  /** A failure shows in the next start, which meets no data or the same name, and in the undo. */
  async function takeDataAndRemove(): Promise<void> {
    hasLockFile = false;
    await engine.run(['kill', name]).catch(() => undefined);
    try {
      for (const entry of await readdir(data)) await rm(join(data, entry), { recursive: true });
      await copyOut('.');
      handOverData();
    } catch {
      // The container was never made, or the run has removed it.
    }
    await engine.run(removal).catch(() => undefined);
  }

  function inContainer({ executable, arguments: words, environment, directory = data }: Command, ...flags: string[]) {
    const variables = Object.entries(environment).filter(([variable]) => variable !== 'PATH');
    const creation = [
      ...['--interactive', `--label=${OWNER_LABEL}=${name}`, `--label=${ROLE_LABEL}=store`, ...platformFlagOf(image)],
      ...[`--user=${user}`, '--cap-drop=ALL', '--log-driver=none', '--no-healthcheck', volumeAt(dirname(data))],
      // A replica set of MongoDB tells this name to its clients, and refuses "localhost".
      '--hostname=127.0.0.1',
      ...variables.map(([variable, value]) => `--env=${variable}=${value}`),
      ...[...flags, '--entrypoint=sh', image.name, '-c', 'cd "$0" && exec "$@"', directory, executable, ...words],
    ];
    return {
      executable: '/bin/sh',
      arguments: ['-c', START_WITH_DATA, name, data, accounts, ...creation],
      environment: engine.variables,
      directory: '/',
    };
  }

  return {
    image,
    undo,
    /** After each change that the tool makes to the folder. */
    handOverData,

    run(job: Parameters<RunJob>[0]): Promise<void> {
      handOverData();
      return run({ ...job, command: inContainer(job.command, '--network=none') }).finally(takeDataAndRemove);
    },

    serve(server: Command) {
      const signal = preset.stopSignal.replace('SIG', '');
      const words = ['-c', WHILE_INPUT_IS_OPEN, signal, server.executable, ...server.arguments];
      const published = `--publish=127.0.0.1:${place.port()}:${place.port()}`;
      const command = inContainer({ ...server, executable: 'sh', arguments: words }, published);
      return { ...command, afterExit: takeDataAndRemove };
    },

    /** After each response of its server. The proof of ownership looks for the lock file in the node's folder. */
    async onReady(): Promise<void> {
      const { lockFile } = preset.inDocker!;
      if (lockFile === undefined || hasLockFile) return;
      hasLockFile = await copyOut(lockFile).then(
        () => true,
        () => false,
      );
    },
  };
}

/** Docker reads these fields as a line of CSV. */
const volumeAt = (target: string): string =>
  `--mount=type=volume,volume-nocopy,"target=${target.replaceAll('"', '""')}"`;
