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
  '{data}': 'a directory of its own, empty at first',
};

const pattern = /\{([a-z][a-z-]*)(?::([a-z][a-z0-9-]*))?\}/g;

/** The placeholders of a text that are none, as they stand there. */
export const unknownIn = (text: string): readonly string[] =>
  [...text.matchAll(pattern)].flatMap(([whole, name]) => (Object.hasOwn(placeholders, `{${name}}`) ? [] : [whole]));

/** Whether a text tells the node where to listen. */
export const tellsWhereToListen = (text: string): boolean => /\{(port|address)\}/.test(text);

/** The text with what stands in its placeholders for this node. */
export function filledIn(text: string, node: NodePlace): string {
  const others = node.nodes.filter(({ index }) => index !== node.index);
  return text.replace(pattern, (whole, name: string, use: string | undefined) => {
    const addresses = (nodes: readonly NodePlace[]): string[] => nodes.map(({ address }) => address(use));
    switch (name) {
      case 'port':
        return String(node.port(use));
      case 'host':
        return node.host;
      case 'address':
        return node.address(use);
      case 'peers':
        return addresses(others).join(',');
      case 'peer-urls':
        return addresses(others)
          .map((address) => `http://${address}`)
          .join(',');
      case 'nodes':
        return addresses(node.nodes).join(',');
      case 'name':
        return node.name;
      case 'number':
        return String(node.index + 1);
      case 'data':
        return node.data;
      default:
        return whole;
    }
  });
}
