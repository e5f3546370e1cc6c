import { inNetworkOf, run, spawnInNewNetwork } from '../../deployment/linux/programs.ts';
import { packetRuleOf } from '../packet-switch/packet-rule.ts';
import { type PacketSwitch, startPacketSwitch } from '../packet-switch/packet-switch.ts';
import type { Detour } from './active-rules.ts';
import {
  detoursBatch,
  detourTargets,
  switchAddress,
  switchBatch,
  switchPortOf,
  underlayAddress,
} from './device-commands.ts';
import type { Namespaces } from './namespaces.ts';
import { enforcerOf, returningBase } from './ruleset.ts';

/**
 * Lays a way to the packet switch for each place, and back. Packets take it only while a rule of their link acts there:
 * what nobody delays, the bridge carries.
 * @throws Error when this host cannot
 */
export async function openDetour({ places, bridge, nodes }: Namespaces): Promise<Detour> {
  const holder = await spawnInNewNetwork(['cat'], ['pipe', 'ignore', 'inherit']);
  const [atBridge, atSwitch] = [inNetworkOf(bridge.pid), inNetworkOf(holder.pid!)];
  await run([...atBridge, 'ip', '-batch', '-'], detoursBatch(places, holder.pid!));
  await Promise.all([
    run([...atBridge, 'bridge', '-batch', '-'], detourTargets(places)),
    run([...atSwitch, 'ip', '-batch', '-'], switchBatch()),
    bridge.change(returningBase(places)),
    // A packet with an offloaded checksum has none until a real network card has made it, and none is on this way.
    ...[...nodes.map(({ pid }) => pid), process.pid].map((pid) =>
      run([...inNetworkOf(pid), 'ethtool', '-K', 'eth0', ...offloads]),
    ),
  ]);
  const packetSwitch: PacketSwitch = await startPacketSwitch({
    nodes: places.all.map((place) => ({ name: place.name, vni: place.vni, port: switchPortOf(place) })),
    underlayAddress,
    listenAddress: switchAddress,
    enter: atSwitch,
  });

  return {
    async enforce(rules) {
      await packetSwitch.setRules(
        rules.flatMap((one) => {
          const rule = enforcerOf(one) === 'switch' ? packetRuleOf(one.rule) : null;
          const { id, seed, links, connectionShare = 1 } = one;
          return rule === null ? [] : [{ id, rule, seed, links, connectionShare }];
        }),
      );
    },
    async counters(id) {
      const { pairs } = await packetSwitch.counters();
      return pairs.flatMap(({ from, to, rules, waitingBytes: heldBytes }) =>
        rules.filter((rule) => rule.id === id).map(({ bytes, effects }) => ({ from, to, bytes, effects, heldBytes })),
      );
    },
  };
}

const offloads = ['tx', 'tso', 'gso', 'gro'].flatMap((offload) => [offload, 'off']);
