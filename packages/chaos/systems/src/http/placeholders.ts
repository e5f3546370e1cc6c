import { fillPlaceholders, type PlaceholderScope, placeholdersIn } from '@qflow/core';
import type { NodePlace } from '../system/place.ts';

/** What stands for a part of a node's command line or environment. `USE` is any name for a further port of each node. */
export const placeholders: Readonly<Record<string, string>> = {
  '{port}': 'a free port for clients; {port:USE} is a further one',
  '{host}': 'the IP address of the node',
  '{address}': 'HOST:PORT of the node; {address:USE} with a further port',
  '{peers}': 'HOST:PORT of all other nodes, with commas between; {peers:USE} with a further port',
  '{peer-urls}': 'the same as http://HOST:PORT',
  '{nodes}': 'HOST:PORT of all nodes, this one included; {nodes:USE} with a further port',
  '{name}': 'n1, n2, …',
  '{number}': '1, 2, …',
  '{index}': '0, 1, …',
  '{data}': 'a directory of its own, empty at first',
};

export const nodeScope: PlaceholderScope = { form: /^[a-z][a-z-]*(:[a-z][a-z0-9-]*)?$/ };

/** `{db}` and `{db.host}`. */
export const serviceScope: PlaceholderScope = { form: /^[a-z][a-z0-9-]*(\.[a-z]+)?$/ };

/** The placeholders of a text that are none, as they stand there. */
export const unknownIn = (text: string): readonly string[] =>
  placeholdersIn(text, nodeScope).flatMap(({ whole, name }) =>
    Object.hasOwn(placeholders, `{${name}}`) ? [] : [whole],
  );

/** Whether a text tells the node where to listen. */
export const tellsWhereToListen = (text: string): boolean =>
  placeholdersIn(text, nodeScope).some(({ inner }) => inner === 'port' || inner === 'address');

export const tellsHost = (text: string): boolean =>
  placeholdersIn(text, nodeScope).some(({ inner }) => inner === 'host' || inner === 'address');

export const tellsPeers = (text: string): boolean =>
  placeholdersIn(text, nodeScope).some(({ name }) =>
    ['peers', 'peer-urls', 'nodes', 'peer-args', 'first-node'].includes(name),
  );

const othersOf = ({ nodes, index }: NodePlace) => nodes.filter((other) => other.index !== index);

const lookups = new Map<string, (node: NodePlace, use?: string) => string | number>([
  ['port', (node, use) => node.port(use)],
  ['host', (node) => node.host],
  ['address', (node, use) => node.address(use)],
  [
    'peers',
    (node, use) =>
      othersOf(node)
        .map(({ address }) => address(use))
        .join(','),
  ],
  [
    'peer-urls',
    (node, use) =>
      othersOf(node)
        .map(({ address }) => `http://${address(use)}`)
        .join(','),
  ],
  ['nodes', (node, use) => node.nodes.map(({ address }) => address(use)).join(',')],
  ['name', (node) => node.name],
  ['number', (node) => node.index + 1],
  ['index', (node) => node.index],
  ['data', (node) => node.data],
]);

/** The text with what stands in its placeholders for this node. */
export const filledIn = (text: string, node: NodePlace): string =>
  fillPlaceholders(text, nodeScope, ({ name, use }) => lookups.get(name)?.(node, use));
