import type { ServerSettings } from '../../database/settings.ts';
import type { NodePlace } from '../../system/place.ts';

/** Its addresses and its directory, and every block that would open another port or dial another server. */
export const fixedSettings =
  /^(server_name|jetstream|cluster|jetstream\.store(_?dir)?|store_?dir|include|(cluster\.)?(listen|host|net|port|routes|(client_|cluster_)?advertise)|https?(_port)?|(monitor|prof)_port|(leaf|leafnodes|gateway|websocket|ws|mqtt)(\..*)?)$/i;

/** The server's configuration file. A dot in the name of a setting opens a block: `jetstream.sync_interval`. */
export function configurationOf(node: NodePlace, settings: ServerSettings): string {
  const cluster = {
    'cluster.name': 'chaos',
    'cluster.listen': node.address('peers'),
    'cluster.routes': node.nodes
      .filter(({ name }) => name !== node.name)
      .map((peer) => `nats-route://${peer.address('peers')}`),
  };
  const own = { server_name: node.name, listen: node.address(), 'jetstream.store_dir': node.data };
  return blockOf(Object.entries({ ...own, ...(node.nodes.length > 1 && cluster), ...settings }));
}

function blockOf(entries: readonly (readonly [string, unknown])[]): string {
  const names = new Set(entries.map(([path]) => path.split('.')[0]!));
  const lines = [...names].map((name) => {
    const inner = entries.flatMap(([path, value]) =>
      path.startsWith(`${name}.`) ? [[path.slice(name.length + 1), value] as const] : [],
    );
    if (inner.length > 0) return `${name} {\n${blockOf(inner)}}\n`;
    const [, value] = entries.find(([path]) => path === name)!;
    // The server reads a size such as 8MB only without quotes; `2m` is a duration.
    return `${name}: ${/^\d+([KMGT](i?B)?|[kmgt]b)$/.test(String(value)) ? value : JSON.stringify(value)}\n`;
  });
  return lines.join('');
}
