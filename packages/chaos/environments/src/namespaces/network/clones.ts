import { once } from 'node:events';
import { type NftSession, nftSession } from '../../deployment/linux/nft-session.ts';
import { inNetworkOf, run, spawnInNewNetwork } from '../../deployment/linux/programs.ts';
import type { CloneRequest } from '../../deployment/network.ts';
import { cloneBatches } from './device-commands.ts';
import { type Namespaces, prepareReceiver } from './namespaces.ts';
import { cloneNumbers, place } from './places.ts';
import { bridgeTable, countersIn } from './ruleset.ts';

interface Clone extends CloneRequest {
  readonly session: NftSession;
  /** The bridge's end of the way to it. Its chain and its counter have the same name. */
  readonly port: string;
  end(): Promise<unknown>;
}

/**
 * The namespaces of twins and strangers. Each has a network namespace, and a mount namespace in which its copy lies over the folder of its
 * node. So the node's own command runs there unchanged.
 */
export class Clones {
  readonly #namespaces: Namespaces;
  readonly #open = new Map<number, Clone>();
  /** The kernel removes the devices of a namespace late, so a number waits before it is used again. */
  readonly #free = [...cloneNumbers];

  constructor(namespaces: Namespaces) {
    this.#namespaces = namespaces;
  }

  async open(request: CloneRequest): Promise<{ readonly number: number; readonly pid: number }> {
    const { places, bridge } = this.#namespaces;
    const number = this.#free.shift();
    if (number === undefined) throw new RangeError(`a cluster has at most ${cloneNumbers.length} twins and strangers`);
    const [model, own] = [places.nodes[request.index]!, place('clone', number)];
    const holder = await spawnInNewNetwork(['unshare', '--mount', '--', 'nft', '-i'], ['pipe', 'pipe', 'pipe']);
    const session = await nftSession(holder);
    // Only its first answer shows that the mount namespace is there.
    await session.change([]);
    const { pid } = session;

    await run([
      'nsenter',
      `--mount=/proc/${pid}/ns/mnt`,
      '--',
      'mount',
      '--no-mtab',
      '--bind',
      request.copy,
      request.folder,
    ]);
    const batches = cloneBatches({ model, own, pid, isTwin: request.isTwin }, places);
    await run([...inNetworkOf(bridge.pid), 'ip', '-batch', '-'], batches.bridge);
    await run(['ip', '-batch', '-'], batches.clients);
    await prepareReceiver(session, batches.clone);
    if (!request.isTwin) {
      // A program may send from the address that it listens on, which is its model's.
      await session.change([
        'add chain ip ways leaving { type nat hook postrouting priority srcnat ; }',
        `add rule ip ways leaving oifname eth0 ip saddr ${model.address} snat to ${own.address}`,
      ]);
    }
    const chain = `${bridgeTable} ${own.port}`;
    await bridge.change([
      `add counter ${chain}`,
      `add chain ${chain} { type filter hook ingress device ${own.port} priority 0 ; }`,
      ...['tcp flags & psh != 0', 'meta l4proto udp'].map(
        (data) => `add rule ${chain} ${data} counter name ${own.port}`,
      ),
      `add rule ${chain} jump twins`,
    ]);
    const end = () => Promise.all([once(holder, 'exit'), holder.kill('SIGKILL')]);
    this.#open.set(number, { ...request, session, port: own.port, end });
    return { number, pid };
  }

  get(number: number): Clone {
    return this.#open.get(number)!;
  }

  twinOf(node: string): Clone | undefined {
    const { nodes } = this.#namespaces.places;
    return [...this.#open.values()].find(({ isTwin, index }) => isTwin && nodes[index]!.name === node);
  }

  /** The number of packets with a payload that a clone has sent. */
  async sent(number: number): Promise<number> {
    const counters = countersIn(await this.#namespaces.bridge.list(`counters table ${bridgeTable}`));
    return counters.get(this.get(number).port)?.packets ?? 0;
  }

  async close(number: number): Promise<void> {
    const { port, end } = this.get(number);
    this.#open.delete(number);
    const chain = `${bridgeTable} ${port}`;
    await this.#namespaces.bridge.change([`flush chain ${chain}`, `delete chain ${chain}`, `delete counter ${chain}`]);
    await end();
    this.#free.push(number);
  }
}
