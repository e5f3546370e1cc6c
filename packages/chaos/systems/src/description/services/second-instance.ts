import { cpSync, lstatSync, rmSync } from 'node:fs';
import { type NodePlace, unclaimedPorts } from '../../system/place.ts';

/** A place beside that of a node, with other ports and a copy of its folder. It keeps the node's index, and so its links. */
export async function placeBeside(place: NodePlace): Promise<NodePlace> {
  const first = await unclaimedPorts(place.ports.length);
  const data = `${place.data}-second`;
  rmSync(data, { recursive: true, force: true });
  cpSync(place.data, data, { recursive: true, filter: (path) => !lstatSync(path).isSocket() });
  const port = (use?: string): number => first + place.ports.indexOf(place.port(use));
  return {
    ...place,
    name: `${place.name}-second`,
    data,
    port,
    ports: place.ports.map((_, slot) => first + slot),
    address: (use) => place.address(use).replace(/\d+$/, String(port(use))),
  };
}
