// A store in Docker is a node like an installed one: its process is `docker run`, it listens on the loopback of this machine, and
// its data lies in the folder of the run. So the same proof of ownership holds, and that folder can be emptied and copied.
import { randomBytes } from 'node:crypto';
import { chmodSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type CommandUndo, MAX_COMMAND_TIMEOUT_MS, type PrepareRequest } from '@qflow/core';
import { hostCommands } from '@qflow/host';
import { OWNER_LABEL, ROLE_LABEL } from '@qflow/host/programs';
import { presets } from '../../presets/catalogue.ts';
import { openImage, openLocalEngine } from '../../presets/image.ts';
import type { Command, Preset } from '../../presets/preset.ts';
import type { NodePlace } from '../../system/place.ts';
import { handOver } from '../../system/without-root.ts';
import type { WrittenService } from './schema.ts';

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
        containers.set(
          index,
          await openContainer(service.image, presets[service.preset], places[index]!, commands, run!),
        );
    }
  } catch (thrown) {
    await close();
    throw thrown;
  }
  return { of: ({ index }) => containers.get(index), close };
}

async function openContainer(named: string, preset: Preset, { data }: NodePlace, commands: HostCommands, run: RunJob) {
  const engine = await openLocalEngine();
  const image = await openImage(named, preset);
  const name = `qflow-chaos-${randomBytes(6).toString('hex')}`;
  const removal = ['rm', '--force', '--volumes', name];
  const docker = (words: readonly string[]) => ({
    executable: 'docker',
    arguments: words,
    environment: engine.variables,
    directory: '/',
  });
  const undo: CommandUndo = {
    undo: 'command',
    fault: 'docker',
    on: name,
    run: docker(removal),
    timeoutMs: MAX_COMMAND_TIMEOUT_MS,
  };
  await commands.register(undo, Number.MAX_SAFE_INTEGER);

  const user = process.getuid!() === 0 ? `${NOBODY}:${NOBODY}` : `${process.getuid!()}:${process.getgid!()}`;
  // initdb looks its user up, and no image knows this one.
  const accounts = join(dirname(data), 'passwd');
  writeFileSync(accounts, `store:x:${user}::/tmp:/bin/sh\n`);
  chmodSync(accounts, 0o644);
  const handOverData = (): void => handOver(data, NOBODY);
  // A failure shows in the next start, which meets the name, and in the undo.
  const remove = async (): Promise<void> => void (await engine.run(removal).catch(() => undefined));

  function inContainer({ executable, arguments: words, environment, directory = data }: Command): Command {
    const variables = Object.entries(environment).filter(([variable]) => variable !== 'PATH');
    return docker([
      ...['run', '--interactive', `--name=${name}`, `--label=${OWNER_LABEL}=${name}`, `--label=${ROLE_LABEL}=store`],
      ...['--network=host', '--userns=host', `--user=${user}`, '--cap-drop=ALL', '--security-opt=label=disable'],
      ...['--log-driver=none', '--no-healthcheck', mountOf(data, data), `${mountOf(accounts, '/etc/passwd')},readonly`],
      ...variables.map(([variable, value]) => `--env=${variable}=${value}`),
      ...[`--workdir=${directory}`, `--entrypoint=${executable}`, image.name, ...words],
    ]);
  }

  return {
    image,
    undo,
    /** After each change that the tool makes to the folder. */
    handOverData,

    run(job: Parameters<RunJob>[0]): Promise<void> {
      handOverData();
      return run({ ...job, command: inContainer(job.command) }).finally(remove);
    },

    serve(server: Command) {
      const signal = preset.stopSignal.replace('SIG', '');
      const words = ['-c', WHILE_INPUT_IS_OPEN, signal, server.executable, ...server.arguments];
      return { ...inContainer({ ...server, executable: 'sh', arguments: words }), afterExit: remove };
    },
  };
}

/** Docker reads these fields as a line of CSV. */
const mountOf = (source: string, target: string): string =>
  `--mount=${['type=bind', `source=${source}`, `target=${target}`].map((field) => `"${field.replaceAll('"', '""')}"`)}`;
