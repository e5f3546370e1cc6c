import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type Capability,
  capabilities,
  DISK_RESTORE,
  FUSE_DISK,
  type Listening,
  type PreparedTarget,
  type PrepareRequest,
  STRANGERS,
  TWINS,
  WIPE_ON_REQUEST,
} from '@qflow/core';
import { type NodePlace, placesFor } from '../system/place.ts';
import { answering } from './answering.ts';
import type { SystemOptions } from './system.ts';

export interface DeployOptions {
  /**
   * How node `index` is started, without a shell. `place` has free ports for it, and those of the others. `{data}` in an
   * argument stands for the node's own directory, and `{events}` for the file that it writes its events to:
   * `{"time", "event", "value"}` a line, with the machine's monotonic nanoseconds.
   */
  start(index: number, place: NodePlace): StartedNode;
  /**
   * The base address at which a node is told to listen. Absent: the node chooses a free port and says which in a line of its
   * output.
   */
  listensAt?(place: NodePlace): string;
  /** The port for clients, where the program always takes the same. Absent: a free one, which `place` has. */
  readonly port?: number;
  /** The base address that a line of the node's output names, or null. Absent: the first `http://127.0.0.1:PORT`. */
  listens?(line: string): string | null;
  readonly labels?: Readonly<Record<string, string>>;
  /** Whether a node may lose its directory and go on as the one that it was. Default true; many systems have to be told first. */
  readonly mayLoseDisk?: boolean;
}

export interface StartedNode {
  readonly executable: string;
  readonly arguments: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** Where it is started. Absent: where the framework runs. */
  readonly directory?: string;
}

/** The statements of a description that decide which faults its nodes get. */
interface Statements {
  readonly mayLoseDisk?: boolean | undefined;
  readonly mayRestoreBackup?: boolean | undefined;
  readonly byzantine?: boolean | undefined;
  readonly newIdentity?: unknown;
}

export const offersOf = ({
  mayLoseDisk,
  mayRestoreBackup,
  byzantine,
  newIdentity,
}: Statements): readonly Capability[] => [
  ...deployOffers,
  ...(mayLoseDisk ? ['disks.wipe'] : []),
  ...(mayRestoreBackup || byzantine ? [DISK_RESTORE] : []),
  ...(newIdentity === undefined ? [] : [STRANGERS]),
];

/** For `Target.keys`. */
export const keysOfOffers = {
  'disks.wipe': 'mayLoseDisk: true',
  [DISK_RESTORE]: 'mayRestoreBackup: true',
  [STRANGERS]: 'newIdentity',
};

/** A disk whose log nobody knows cannot be torn, and a program that knows nothing of us cannot be armed. */
const deployOffers: readonly Capability[] = [
  'processes.kill',
  'processes.terminate',
  'processes.pause',
  'processes.slow',
  'processes.restart',
  TWINS,
  WIPE_ON_REQUEST,
  FUSE_DISK,
  'resources.descriptors',
  'resources.memory',
  'resources.connections',
  'resources.cpu',
  'clocks.jump',
  // Packets between any two programs can be cut, delayed and lost, where the environment is one of packets. Messages are
  // known to the nodes alone.
  ...capabilities.filter((name) => name.startsWith('links.') && !name.startsWith('links.message-')),
];

export async function prepareDeployed(
  request: PrepareRequest,
  { start, listensAt, port, listens = firstAddress }: DeployOptions,
  options: Pick<SystemOptions, 'services' | 'client' | 'observe'>,
  initialize?: (place: NodePlace) => Promise<unknown>,
  newIdentity?: (place: NodePlace) => Promise<unknown>,
): Promise<PreparedTarget> {
  const { directory = '' } = request;
  const roomOf = (index: number): string => join(directory, `node-${index + 1}`);
  const data = Array.from({ length: request.size }, (_, index) => unusedIn(roomOf(index)));
  const places = await placesFor({ ...request, services: options.services }, (index) => data[index]!, port);
  for (const place of places) await initialize?.(place);
  return {
    command(index) {
      const place = places[index]!;
      const eventsFile = join(roomOf(index), 'events.jsonl');
      writeFileSync(eventsFile, '');
      const now = (): StartedNode => start(index, place);
      const { directory: where } = now();
      let isWiped = false;
      return {
        // Asked for each life of the node: it may be given another build meanwhile.
        get executable() {
          return now().executable;
        },
        get arguments() {
          return now().arguments.map((word) =>
            word.replaceAll('{data}', place.data).replaceAll('{events}', eventsFile),
          );
        },
        get environment() {
          return now().environment ?? {};
        },
        ...(where === undefined ? {} : { directory: where }),
        ...(initialize && {
          afterWipe() {
            isWiped = true;
          },
          async beforeStart() {
            if (isWiped) await initialize(place);
            isWiped = false;
          },
        }),
        ...(newIdentity && { renewIdentity: async (copy) => void (await newIdentity({ ...place, data: copy })) }),
        dataDirectory: place.data,
        logFile: join(place.data, 'log'),
        eventsFile,
        ...(listensAt === undefined ? {} : { listening: listeningAt(listensAt(place)) }),
        listens(line) {
          const endpoint = listens(line);
          return endpoint === null ? null : listeningAt(endpoint);
        },
      };
    },
    ...answering(request, options),
  };
}

/** A directory that no earlier run has left anything in: what a node finds in it is its own. */
export function unusedIn(room: string): string {
  for (let count = 1; ; count++) {
    const directory = join(room, count === 1 ? 'data' : `data-${count}`);
    if (existsSync(directory) && readdirSync(directory).length > 0) continue;
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    return directory;
  }
}

const firstAddress = (line: string): string | null => /http:\/\/127\.0\.0\.1:\d+/.exec(line)?.[0] ?? null;

function listeningAt(endpoint: string): Listening {
  const { hostname, port } = new URL(endpoint);
  return { link: { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port) }, endpoint };
}
