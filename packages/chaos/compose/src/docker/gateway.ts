import { isIPv4 } from 'node:net';
import { agentCommand, type Closing, sidecarSession } from '@qflow/environments/containers';
import { idle } from './holders.ts';
import type { Inspection } from './inspection.ts';
import type { Deployment, Keeper } from './keeper.ts';
import { HOLDER_LABEL, OWNER_LABEL } from './labels.ts';

// A sidecar comes too late for the first packets of a container, and so again after each restart. So the host gets no address in the
// project's networks, which leaves them without a way out, also after the death of the run. A container of the run then takes the
// router's address, to refuse at once and to list the attempts. Where calls may pass at times, it alone has an ordinary network too.

export const GATEWAY = 'qflow-gateway';
const UPLINK = 'qflow-uplink';
const WITHOUT_HOST = 'com.docker.network.bridge.inhibit_ipv4';
/** The engine would pass lookups to the host's resolver. This address belongs to nobody (RFC 5737), and leads to the gateway. */
const NAME_SERVER = '192.0.2.53';

interface Model {
  readonly services: Readonly<Record<string, { readonly network_mode?: string }>>;
  readonly networks?: Readonly<
    Record<string, { readonly ipam?: { readonly config?: { readonly subnet?: string }[] } }>
  >;
}

export type Gateway = ReturnType<typeof sidecarSession>;

/** The model with networks that end at the gateway. No port can be published from there, so requests go through the sidecars. */
export function withGateway(text: string, { id, image }: Pick<Deployment, 'id' | 'image'>, hasUplink: boolean): string {
  const model: Model = JSON.parse(text);
  const networks = Object.entries(model.networks ?? {});
  const services = Object.entries(model.services).map(([name, service]) => [
    name,
    service.network_mode ? service : { dns: [NAME_SERVER], dns_search: ['.'], ...service, ports: undefined },
  ]);
  const memberships = networks.map(([name, { ipam }]) => [
    name,
    { ipv4_address: unusedAddress(ipam?.config?.[0]?.subnet, text) },
  ]);
  const gateway = {
    ...idle,
    image,
    user: '0',
    cap_add: ['NET_ADMIN'],
    labels: { [OWNER_LABEL]: id, [HOLDER_LABEL]: GATEWAY },
    sysctls: { 'net.ipv4.ip_forward': '1' },
    networks: { ...Object.fromEntries(memberships), ...(hasUplink && { [UPLINK]: null }) },
  };
  const closed = { internal: false, enable_ipv6: false, driver_opts: { [WITHOUT_HOST]: 'true' } };
  return JSON.stringify({
    ...model,
    networks: {
      ...Object.fromEntries(networks.map(([name, network]) => [name, { ...network, ...closed }])),
      ...(hasUplink && { [UPLINK]: { labels: { [OWNER_LABEL]: id } } }),
    },
    services: { ...Object.fromEntries(services), [GATEWAY]: gateway },
  });
}

/** The gateway starts first, and the engine might give it an address that the model has fixed for a service. */
function unusedAddress(subnet: string | undefined, model: string): string | undefined {
  const [base = '', bits] = subnet?.split('/') ?? [];
  if (!isIPv4(base)) return undefined;
  const size = 2 ** (32 - Number(bits));
  const bytes = Buffer.from(base.split('.').map(Number));
  const first = bytes.readUInt32BE() - (bytes.readUInt32BE() % size);
  for (let offset = size - 2; offset > 1; offset--) {
    bytes.writeUInt32BE(first + offset);
    if (!model.includes(`"${bytes.join('.')}"`)) return bytes.join('.');
  }
  return undefined;
}

/** @throws Error where the engine has left a way out, before any service starts */
export async function openGateway(
  { engine, keeper, id }: Deployment & { readonly keeper: Keeper },
  { Id, NetworkSettings }: Inspection,
  closing: Closing,
): Promise<Gateway> {
  const { [`${id}_${UPLINK}`]: uplink, ...closed } = NetworkSettings.Networks ?? {};
  const networks = Object.entries(closed);
  for (const [name] of networks) {
    const { Options } = (await keeper.call('send', [`GET /networks/${name}`])) as { Options?: Record<string, string> };
    if (Options?.[WITHOUT_HOST] !== 'true')
      throw new Error(
        `refusing outside calls needs the network option ${WITHOUT_HOST}, which this engine ignores; use Docker, or consent to real calls with "allowOutsideCalls: true"`,
      );
  }
  const agent = sidecarSession(engine.spawn(['exec', '--interactive', Id, ...agentCommand]));
  closing.add('the gateway', agent.close);
  const addressesOf = ({ IPAddress, Gateway = '' }: (typeof closed)[string]) => ({ own: IPAddress, gateway: Gateway });
  await agent
    .call('refuseAll', Object.values(closed).map(addressesOf), uplink ? addressesOf(uplink) : null)
    .catch(({ message }: Error) => {
      throw new Error(`the gateway that refuses outside calls did not start: ${message}`);
    });
  return agent;
}
