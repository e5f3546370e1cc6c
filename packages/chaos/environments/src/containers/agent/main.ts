import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { serialQueue } from '@qflow/host/child';
import type { RelayRule } from './effects.ts';
import { gatewayMethods } from './gateway.ts';
import {
  createFilter,
  detourOf,
  EXPIRY_MS,
  FILTER_TABLE,
  nft,
  RELAY_TABLE,
  removeAll,
  renewal,
  run,
} from './kernel.ts';
import { listenForProbes, monotonicMs, probeMethods } from './probes.ts';
import { callMethods } from './proxies.ts';
import { openRelay, type Relay } from './relay.ts';
import { emit, serve } from './serve.ts';
import { dialled, hasBothEnds, listeningPorts, peers } from './sockets.ts';
import type { Counter } from './stages.ts';

// The sidecar's agent: it runs in the network of one node.

/** All rules of one node. */
export interface Ruleset {
  readonly commands: readonly string[];
  readonly relayed: readonly RelayRule[];
  /** Open connections to these addresses are destroyed. */
  readonly reset: readonly string[];
  readonly hasFaults: boolean;
}

const inTurn = serialQueue();
const streams = new Map<string, Socket>();
let opening: Promise<Relay> | undefined;
let relay: Relay | undefined;
let renewedMs: number | undefined;
let isOwner = false;

async function commit(commands: readonly string[], hasFaults: boolean): Promise<void> {
  const beganMs = monotonicMs();
  await nft([...commands, ...renewal(FILTER_TABLE), ...(relay === undefined ? [] : renewal(RELAY_TABLE))]);
  if (monotonicMs() - (renewedMs ?? beganMs) > EXPIRY_MS) throw new Error('its rules expired before their renewal');
  renewedMs = hasFaults ? beganMs : undefined;
}

const methods = {
  ...callMethods,
  ...gatewayMethods,
  ...probeMethods,
  dialled,
  hasBothEnds,
  listeningPorts,
  peers,
  now: monotonicMs,

  /** Resolves with the id of the kernel, whose containers share one monotonic clock. */
  start: () =>
    inTurn(async () => {
      await listenForProbes();
      isOwner = true;
      await removeAll();
      await createFilter();
      return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8');
    }),

  configure: ({ commands, relayed, reset, hasFaults }: Ruleset) =>
    inTurn(async () => {
      if (relayed.length > 0) {
        opening ??= openRelay();
        relay = await opening;
      }
      relay?.set(relayed);
      const detour = relay === undefined ? [] : detourOf(relayed.flatMap(({ addresses }) => addresses));
      await commit([...commands, ...detour], hasFaults);
      // Without ss, or without the kernel's support for it, an idle connection breaks at its next packet.
      await Promise.allSettled(reset.map((address) => run('ss', ['--kill', '--tcp', 'dst', `[${address}]`])));
    }),

  async counters(): Promise<Readonly<Record<string, Counter>>> {
    const listing = await nft([`list counters table ${FILTER_TABLE}`]);
    const filtered = [...listing.matchAll(/counter (\S+) \{\s*packets (\d+) bytes (\d+)/g)].map(
      ([, name, packets, bytes]) => [name, { bytes: Number(bytes), heldBytes: 0, effects: Number(packets) }],
    );
    return Object.fromEntries([...filtered, ...(relay?.counters() ?? [])]);
  },

  /** The event `id` carries the stream's data, and null at its end. */
  openStream({ id, host, port }: { id: string; host: string; port: number }): void {
    const socket = connect({ host, port, noDelay: true });
    streams.set(id, socket);
    socket.on('data', (data) => emit(id, data.toString('base64')));
    socket.on('error', () => undefined);
    socket.on('close', () => streams.delete(id) && emit(id, null));
  },

  writeStream({ id, data }: { id: string; data: string | null }): void {
    if (data === null) streams.get(id)?.destroySoon();
    else streams.get(id)?.write(data, 'base64');
  },
};

export type SidecarMethods = typeof methods;

export default function main(lines: AsyncIterable<string>): Promise<void> {
  // A renewal that fails ends the agent, by which the run learns that its faults are gone.
  setInterval(() => inTurn(async () => renewedMs !== undefined && commit([], true)), EXPIRY_MS / 5);
  return serve(lines, methods, () =>
    inTurn(async () => {
      renewedMs = undefined;
      relay?.set([]);
      if (isOwner) await removeAll();
    }),
  );
}
