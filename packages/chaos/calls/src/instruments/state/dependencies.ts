import type { CallProtocol, CallTraffic, Cluster, Service } from '@qflow/core';
import { readers } from '@qflow/protocols/readers';
import { type Application, urlOf } from '@qflow/systems';

export const trafficOf = async ({ links }: Cluster): Promise<readonly CallTraffic[]> =>
  (await links?.calls?.traffic()) ?? [];

/** As its callers speak it, or else as the description tells. */
export const protocolOf = ({ nodes, protocol }: Service, traffic: readonly CallTraffic[]): CallProtocol =>
  traffic.find((link) => nodes.includes(link.to) && link.protocol !== null)?.protocol ?? protocol ?? 'unknown';

/** Undefined for a service that is no store. Under TLS only the description tells. */
export const storeProtocolOf = (service: Service, traffic: readonly CallTraffic[]): CallProtocol | undefined =>
  [protocolOf(service, traffic), service.protocol].find((one) => one !== undefined && one in readers);

/** This permits reading. It is no proof for a rewind, since a command may only forward to another server. */
export const isStartedByRun = ({ external }: Service, { hosting }: Application): boolean =>
  external !== true && hosting.target.attached === undefined;

/** A server that a command starts has its credentials in the URL that the application gets. */
export async function storeUrlOf(service: string, application: Application, cluster: Cluster): Promise<URL> {
  const { hosting } = application;
  const url = new URL(await (hosting.storeUrlOf?.(service, cluster) ?? urlOf(application, service, cluster)));
  if (url.protocol !== 'http:') return url;
  const written = new RegExp(`://([^\\s/]*@)?[^\\s/@]*\\{${service}\\.port\\}(/[\\w-]*)?`);
  const [, login = '', path = ''] = written.exec(Object.values(hosting.env ?? {}).join(' ')) ?? [];
  return new URL(`store://${login}${url.host}${path}`);
}
