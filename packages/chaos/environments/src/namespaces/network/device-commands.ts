import { control, controlAddressOf, controlAddressOfClone, type Place, type Places } from './places.ts';

// What is said to `ip -batch`, one command a line. The bridge lives in a namespace of its own, so nothing that nodes are in
// can change it. Neighbours are written down and IPv6 has no addresses: nothing travels but what programs say.

/** The packet switch listens in a namespace of its own: VXLAN takes a short way past a socket in the same one. */
export const switchAddress = '10.78.0.2';
export const underlayAddress = '10.78.0.1';
/** The port that RFC 7348 gives VXLAN. */
export const vxlanPort = 4_789;
/** Where the switch listens for the frames of a place. */
export const switchPortOf = ({ vni }: Place): number => 9_000 + vni;

const mtuBytes = 1_500;
/** VXLAN, UDP, IPv4 and Ethernet around each frame. */
const overheadBytes = 8 + 8 + 20 + 14;

/** For the namespace of the bridge. `pidOf`: a process in the namespace of each place. */
export const bridgeBatch = ({ all }: Places, pidOf: (place: Place) => number, clientsPid: number): string =>
  lines(
    'link set lo up',
    'link add bridge type bridge stp_state 0 forward_delay 0 mcast_snooping 0',
    ...[
      ...all.map((place) => ({ ...place, device: 'eth0', pid: pidOf(place) })),
      { ...control, pid: clientsPid },
    ].flatMap(({ port, device, mac, pid }) => [
      `link add ${port} mtu ${mtuBytes} type veth peer name ${device} address ${mac} mtu ${mtuBytes} netns ${pid}`,
      `link set ${port} addrgenmode none`,
      `link set ${port} master bridge up`,
    ]),
    'link set bridge addrgenmode none',
    'link set bridge up',
  );

/** For the namespace of one node. */
export const nodeBatch = (index: number, { nodes, clients }: Places): string => {
  const own = nodes[index]!;
  return lines(
    'link set lo up',
    'link set eth0 addrgenmode none',
    `addr add ${own.address}/24 dev eth0`,
    `addr add ${controlAddressOf(index)}/24 dev eth0`,
    'link set eth0 up',
    ...[...nodes, clients]
      .filter((other) => other !== own)
      .map(({ address, mac }) => `neigh replace ${address} lladdr ${mac} dev eth0 nud permanent`),
    `neigh replace ${control.address} lladdr ${control.mac} dev eth0 nud permanent`,
  );
};

/** For the namespace of the clients, which the framework's own way starts in, too. */
export const clientsBatch = ({ nodes, clients }: Places): string =>
  lines(
    'link set lo up',
    'link set eth0 addrgenmode none',
    `link set ${control.device} addrgenmode none`,
    `addr add ${clients.address}/24 dev eth0`,
    `addr add ${control.address}/24 dev ${control.device}`,
    'link set eth0 up',
    `link set ${control.device} up`,
    ...nodes.flatMap(({ address, mac }, index) => [
      `neigh replace ${address} lladdr ${mac} dev eth0 nud permanent`,
      `neigh replace ${controlAddressOf(index)} lladdr ${mac} dev ${control.device} nud permanent`,
    ]),
  );

/**
 * For the three namespaces that a clone touches. A twin has the addresses of its model, and stays off the bridge. A stranger has its own,
 * and that of its model only to listen on. The framework reaches both over a device of their own.
 */
export function cloneBatches(
  {
    model,
    own,
    pid,
    isTwin,
  }: { readonly model: Place; readonly own: Place; readonly pid: number; readonly isTwin: boolean },
  { nodes }: Places,
): Readonly<Record<'bridge' | 'clients' | 'clone', string>> {
  const { address, mac } = isTwin ? model : own;
  const controlAddress = controlAddressOfClone(own.vni);
  return {
    bridge: lines(
      `link add ${own.port} mtu ${mtuBytes} type veth peer name eth0 address ${mac} mtu ${mtuBytes} netns ${pid}`,
      `link set ${own.port} addrgenmode none`,
      `link set ${own.port} ${isTwin ? 'up' : 'master bridge up'}`,
    ),
    clients: lines(
      `link add ${own.port} type veth peer name ${control.device} netns ${pid}`,
      `addr add ${control.address} peer ${controlAddress} dev ${own.port}`,
      `link set ${own.port} up`,
    ),
    clone: lines(
      'link set lo up',
      'link set eth0 addrgenmode none',
      `addr add ${address}/24 dev eth0`,
      ...(isTwin ? [] : [`addr add ${model.address}/32 dev lo`]),
      `addr add ${controlAddress} peer ${control.address} dev ${control.device}`,
      'link set eth0 up',
      `link set ${control.device} up`,
      ...nodes
        .filter((other) => other !== model)
        .map((other) => `neigh replace ${other.address} lladdr ${other.mac} dev eth0 nud permanent`),
    ),
  };
}

/** For the namespace of the bridge: the way to the packet switch, and a device on it for each place. */
export const detoursBatch = ({ all }: Places, switchPid: number): string =>
  lines(
    `link add wire mtu ${mtuBytes + overheadBytes} type veth peer name wire mtu ${mtuBytes + overheadBytes} netns ${switchPid}`,
    'link set wire addrgenmode none',
    `addr add ${underlayAddress}/24 dev wire`,
    'link set wire up',
    ...all.flatMap(({ detour, vni }) => [
      `link add ${detour} mtu ${mtuBytes} type vxlan id ${vni} local ${underlayAddress} dstport ${vxlanPort} nolearning noudpcsum`,
      `link set ${detour} addrgenmode none`,
      `link set ${detour} up`,
    ]),
  );

/** For `bridge -batch` in the same namespace: where the frames of each place go. */
export const detourTargets = ({ all }: Places): string =>
  lines(
    ...all.map(
      (place) => `fdb append 00:00:00:00:00:00 dev ${place.detour} dst ${switchAddress} port ${switchPortOf(place)}`,
    ),
  );

/** For the namespace of the packet switch. */
export const switchBatch = (): string =>
  lines(
    'link set lo up',
    'link set wire addrgenmode none',
    `addr add ${switchAddress}/24 dev wire`,
    'link set wire up',
  );

const lines = (...all: readonly string[]): string => all.map((line) => `${line}\n`).join('');
