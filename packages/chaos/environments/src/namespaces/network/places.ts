import type { CLIENTS } from '@qflow/core';
import { macAddressOf } from '../packet-switch/wire.ts';

/** Not loaded: the framework is large, and this network is waited for. */
const clients: typeof CLIENTS = 'clients';

/** One end of links: a network namespace with its device `eth0`, and what stands for it on the bridge. */
export interface Place {
  /** Name of a node, or `clients`. */
  readonly name: string;
  readonly address: string;
  /** The packet switch tells by it whom a frame is for. */
  readonly mac: string;
  /** The bridge's end of the way to it. */
  readonly port: string;
  /** Beside the bridge, the device that leads to the packet switch and back. */
  readonly detour: string;
  /** Number of the detour, as a VXLAN network identifier. */
  readonly vni: number;
}

/** Where nodes and clients are, for a cluster of this size. */
export interface Places {
  readonly nodes: readonly Place[];
  readonly clients: Place;
  readonly all: readonly Place[];
  /** @throws RangeError when there is no such place */
  of(name: string): Place;
}

/** Every node is dialled at its own address, and at these ports, wherever its program listens. */
export const linkPort = 7_000;
export const apiPort = 8_000;

/** The framework's own way to the nodes: another device of the clients' namespace, that no rule knows. */
export const control = { device: 'eth1', port: 'control', address: '10.77.1.254', mac: macAddressOf(255) } as const;
/** The address at which a node answers the framework. */
export const controlAddressOf = (index: number): string => `10.77.1.${index + 1}`;

const most = 200;

/** The numbers of clones follow those of the nodes. */
export const cloneNumbers: readonly number[] = Array.from({ length: 50 }, (_, place) => most + 1 + place);
/** The address at which a clone answers the framework. */
export const controlAddressOfClone = (number: number): string => `10.77.2.${number}`;

/** @throws RangeError for more nodes than there are addresses */
export function placesOf(names: readonly string[]): Places {
  const size = names.length;
  if (size < 1 || size > most) {
    throw new RangeError(`A cluster in namespaces has 1 to ${most} nodes, not ${size}`);
  }
  const nodes = names.map((name, index) => place(name, index + 1));
  const all = [...nodes, place(clients, 254)];
  return {
    nodes,
    clients: all.at(-1)!,
    all,
    of(name) {
      const found = all.find((one) => one.name === name);
      if (found === undefined) {
        throw new RangeError(`There is no ${name} in this cluster of ${size}`);
      }
      return found;
    },
  };
}

export const place = (name: string, number: number): Place => ({
  name,
  address: `10.77.0.${number}`,
  mac: macAddressOf(number),
  port: `port${number}`,
  detour: `detour${number}`,
  vni: number,
});
