import type { ComposeProject } from '@qflow/core';
import type { Model } from './model.ts';

export const outsideNote = (mayPass: boolean): string =>
  `The networks lead neither to this machine nor beyond it, so no outside call is repeated. ${mayPass ? 'Builds, pulls, the start and the recording' : 'Builds and pulls'} still reach both.`;

const CONSENT = 'or consent to real outside calls with "allowOutsideCalls: true", without "outside"';

/** @throws Error where a container would have a way past the gateway */
export function outsideOf(
  { services, networks = {} }: Model,
  mayPass = false,
): NonNullable<ComposeProject['deployment']>['outside'] {
  const bridged = Object.keys(services).find((name) => services[name]!.network_mode === 'bridge');
  if (bridged !== undefined)
    throw new Error(
      `the run cannot close the engine's own network; remove "network_mode: bridge" of ${bridged}, ${CONSENT}`,
    );
  const ipv6 = Object.keys(networks).find((name) => networks[name]!.enable_ipv6);
  if (ipv6 !== undefined)
    throw new Error(
      `the run cannot refuse calls over IPv6; turn "enable_ipv6" of the network "${ipv6}" off, ${CONSENT}`,
    );
  const names = Object.entries(services).flatMap(([name, service]) => [
    ...[name, service.container_name ?? name, service.hostname ?? name],
    ...Object.values(service.networks ?? {}).flatMap((network) => network?.aliases ?? []),
    ...(service.links ?? []).flatMap((link) => link.split(':')),
  ]);
  return { ownNames: [...new Set(names.map((name) => name.toLowerCase()))], mayPass };
}
