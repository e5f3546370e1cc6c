import { openLinks } from '../deployment/links/links.ts';

/** A process of links in which `web` calls `db`, the server at this port. */
export async function tappedLink(port: number) {
  const services = ['web', 'db'].map((name) => ({ name, nodes: [name], tolerance: 0, calls: ['db'] }));
  const links = await openLinks(['web', 'db'], `tap-${process.pid}`, services, true);
  await links.lead(1, { host: '127.0.0.1', port });
  return { links, tap: links.tap!, port: links.address(0, 1).port };
}
