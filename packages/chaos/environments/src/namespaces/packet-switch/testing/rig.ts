import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { entryFile, type SpawnedProcess, spawnProcess } from '@qflow/host';
import { openWire, type Wire, WireNotLaid } from '../open-wire.ts';
import { type PacketSwitch, startPacketSwitch } from '../packet-switch.ts';
import { type WireNode, wireNodes } from '../wire.ts';
import type { PeerOrder, PeerReply } from './peer/orders.ts';

type Told = PeerOrder extends infer Order ? (Order extends unknown ? Omit<Order, 'host' | 'port'> : never) : never;

/** Nodes that say back what they hear, each in a namespace of its own, with a packet switch between them. */
export interface Rig {
  readonly packetSwitch: PacketSwitch;
  /** One node measures, or talks to, another. One order at a time for each node. */
  tell(from: string, to: string, order: Told): Promise<PeerReply>;
  close(): Promise<void>;
}

/** Why this host cannot lay a wire, in one line; null when it can. */
export async function whyNoWire(): Promise<string | null> {
  try {
    await (await openWire(wireNodes(['n1']))).close();
    return null;
  } catch (error) {
    if (error instanceof WireNotLaid) {
      return error.message;
    }
    throw error;
  }
}

export async function openRig(names: readonly string[]): Promise<Rig> {
  const wire = await openWire(wireNodes(names));
  const closing: (() => Promise<void>)[] = [() => wire.close()];
  const close = async (): Promise<void> => {
    for (const end of closing.splice(0).reverse()) {
      await end();
    }
  };
  try {
    const { nodes, settings, enterSwitch } = wire;
    const packetSwitch = await startPacketSwitch({ nodes, ...settings, enter: enterSwitch });
    closing.push(() => packetSwitch.close());
    const peers = new Map<string, Peer>();
    for (const node of wire.nodes) {
      const peer = await startPeer(wire, node);
      closing.push(() => peer.close());
      peers.set(node.name, peer);
    }
    return {
      packetSwitch,
      tell(from, to, order) {
        const { port, address } = peers.get(to)!;
        return peers.get(from)!.tell({ host: address, port, ...order });
      },
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}

interface Peer {
  readonly address: string;
  readonly port: number;
  tell(order: PeerOrder): Promise<PeerReply>;
  close(): Promise<void>;
}

async function startPeer(wire: Wire, { name, address }: WireNode): Promise<Peer> {
  const [executable, ...words] = [
    ...wire.enter(name),
    process.execPath,
    entryFile(import.meta.url, 'namespaces/packet-switch/testing/peer/main.js'),
    address,
  ] as const;
  const { child, exited }: SpawnedProcess = await spawnProcess({
    executable: executable!,
    arguments: words,
    environment: {},
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const lines = createInterface({ input: child.stdout! });
  const [first] = (await once(lines, 'line')) as [string];
  return {
    address,
    port: (JSON.parse(first) as { port: number }).port,
    async tell(order) {
      child.stdin!.write(`${JSON.stringify(order)}\n`);
      const [line] = (await once(lines, 'line')) as [string];
      return JSON.parse(line) as PeerReply;
    },
    async close() {
      child.kill('SIGKILL');
      await exited;
    },
  };
}
