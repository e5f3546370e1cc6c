import { type NftSession, nftSession } from '../../deployment/linux/nft-session.ts';
import { inNetworkOf, run, spawnInNewNetwork } from '../../deployment/linux/programs.ts';
import { bridgeBatch, clientsBatch, nodeBatch } from './device-commands.ts';
import { type Place, type Places, placesOf } from './places.ts';
import { bridgeBase, bridgeTable, receiverBase } from './ruleset.ts';

/**
 * The network namespaces of a cluster: of each node, and of the bridge between them. Each is held by the `nft -i` that is
 * told its rules; no file stands for any, so that they are gone with their last process.
 */
export interface Namespaces {
  readonly places: Places;
  readonly bridge: NftSession;
  readonly nodes: readonly NftSession[];
  /** A process in the namespace of this place. */
  pidOf(place: Place): number;
}

/** This process's own namespace becomes that of the clients. */
export async function openNamespaces(names: readonly string[]): Promise<Namespaces> {
  const places = placesOf(names);
  const held = await Promise.all(
    Array.from({ length: names.length + 1 }, () => spawnInNewNetwork(['nft', '-i'], ['pipe', 'pipe', 'pipe'])),
  );
  const [bridge, ...nodes] = (await Promise.all(held.map(nftSession))) as [NftSession, ...NftSession[]];
  const pidOf = ({ name }: Place): number =>
    nodes[places.nodes.findIndex((node) => node.name === name)]?.pid ?? process.pid;

  await run([...inNetworkOf(bridge.pid), 'ip', '-batch', '-'], bridgeBatch(places, pidOf, process.pid));
  await Promise.all([
    run(['ip', '-batch', '-'], clientsBatch(places)),
    bridge.change([`add table ${bridgeTable}`]).then(() => bridge.change(bridgeBase(places))),
    ...nodes.map((node, index) => prepareReceiver(node, nodeBatch(index, places))),
  ]);
  return { places, bridge, nodes, pidOf };
}

/** Sets up the namespace in which the program of a node or a clone runs. @param batch for `ip -batch` */
export async function prepareReceiver(session: NftSession, batch: string): Promise<void> {
  const inside = inNetworkOf(session.pid);
  await run([...inside, 'ip', '-batch', '-'], batch);
  // Programs listen on the loopback device, and what comes for them over the network is led there.
  await run([...inside, 'tee', '/proc/sys/net/ipv4/conf/all/route_localnet'], '1');
  await session.change(receiverBase);
}
