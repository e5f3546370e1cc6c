import type { ComposeProject } from '@qflow/core';
import type { Model } from './model.ts';

export const OUTSIDE_NOTE =
  'With "outside", the networks lead neither to this machine nor beyond it. Builds and pulls still reach both.';

/** @throws Error where a container would have a way past the gateway */
export function outsideOf({ services, networks = {} }: Model): NonNullable<ComposeProject['deployment']>['outside'] {
  const bridged = Object.keys(services).find((name) => services[name]!.network_mode === 'bridge');
  if (bridged !== undefined)
    throw new Error(`"outside" cannot close the engine's own network; remove "network_mode: bridge" of ${bridged}`);
  const ipv6 = Object.keys(networks).find((name) => networks[name]!.enable_ipv6);
  if (ipv6 !== undefined)
    throw new Error(`"outside" cannot refuse calls over IPv6; turn "enable_ipv6" of the network "${ipv6}" off`);
  const names = Object.entries(services).flatMap(([name, service]) => [
    ...[name, service.container_name ?? name, service.hostname ?? name],
    ...Object.values(service.networks ?? {}).flatMap((network) => network?.aliases ?? []),
    ...(service.links ?? []).flatMap((link) => link.split(':')),
  ]);
  return { ownNames: [...new Set(names.map((name) => name.toLowerCase()))] };
}
