import { type CallProtocol, type Cluster, type LeftOut, messageOf, type Service } from '@qflow/core';
import { traitsOf, whyUndecoded } from '@qflow/protocols';
import { Mirror, type OwnPlace, type OwnStore, type RowEdit, verifyOwnership } from '@qflow/protocols/readers';
import type { Application } from '@qflow/systems';
import { isStartedByRun, protocolOf, storeProtocolOf, storeUrlOf, trafficOf } from '../state/dependencies.ts';
import { isSameTable } from '../trace/call.ts';
import { Differences } from './differences.ts';
import { cannotRewind } from './part.ts';

export const isOfApplication = ({ role, isBackend, isTool }: Service): boolean =>
  !isTool && (role !== 'dependency' || isBackend === true);

const dependenciesOf = ({ services }: Application): readonly Service[] =>
  services.filter((one) => !isOfApplication(one) && !one.isTool);

/**
 * The stores to rewind, caches last: a job that comes back must find its rows.
 * @param known these are not asked again
 * @throws Error for a store that does not prove to be the run's own
 */
export async function storesOf(application: Application, cluster: Cluster, known: readonly string[] = []) {
  const stores: { name: string; protocol: CallProtocol; own: OwnStore }[] = [];
  const traffic = await trafficOf(cluster);
  for (const service of dependenciesOf(application).filter(({ name }) => !known.includes(name))) {
    const { name, nodes } = service;
    const protocol = storeProtocolOf(service, traffic);
    if (protocol === undefined) continue;
    if (!isStartedByRun(service, application))
      throw cannotRewind(name, 'the run has not created it; replace its "url" by a preset');
    // A pooler or a replica follows the store that it calls, and that store gives the proof.
    const follows = async () =>
      (await trafficOf(cluster)).some(
        (link) => nodes.includes(link.from) && !nodes.includes(link.to) && link.protocol === protocol,
      );
    if (await follows()) continue;
    if (nodes.length > 1) throw cannotRewind(name, 'it has several nodes; start one');
    const url = await storeUrlOf(name, application, cluster);
    const own = await verifyOwnership(protocol, url, placeOf(service, cluster)).catch(messageOf);
    // The question may have been a pooler's first.
    if (await follows()) continue;
    if (typeof own === 'string') throw cannotRewind(name, own);
    if (protocolOf(service, traffic) === protocol) stores.push({ name, protocol, own });
  }
  const rankOf = ({ protocol }: (typeof stores)[number]) => Number(traitsOf(protocol).usuallyCaches);
  return stores.sort((one, other) => rankOf(one) - rankOf(other));
}

function placeOf(service: Service, cluster: Cluster): OwnPlace {
  const { nodes, hasBothEnds } = cluster;
  const own = nodes.find(({ name }) => service.nodes.includes(name))!;
  if (hasBothEnds) return { hasBothEnds: (port) => hasBothEnds(own, port) };
  return { folders: nodes.flatMap((node) => cluster.locate?.(node).dataDirectory ?? []) };
}

/** The state in other services than stores, as their calls so far show it. */
export async function unrewoundIn(application: Application, cluster: Cluster): Promise<readonly LeftOut[]> {
  const traffic = await trafficOf(cluster);
  return dependenciesOf(application).flatMap((service) => {
    const protocol = protocolOf(service, traffic);
    const why = whyUndecoded(protocol);
    if (why)
      return { what: `the data of ${service.name}`, why: `it is not rewound, since its calls are not decoded: ${why}` };
    if (!traitsOf(protocol).isBroker) return [];
    return {
      what: `the queues of ${service.name}`,
      why: 'they are not rewound; each rewind waits for the acks of their consumers',
    };
  });
}

export type StorePart = Awaited<ReturnType<typeof openStore>>;

export async function openStore(name: string, own: OwnStore) {
  const mirror = new Mirror();
  const { refresh, ...rewinder } = await own.openRewinder(mirror);
  async function changes() {
    await refresh();
    const found = mirror.changes();
    mirror.forgetChanges();
    return found;
  }
  /** Tests may keep a table in several databases or schemas, and the tool names it without those. */
  const placesOf = ({ table, key }: RowEdit): readonly string[] =>
    mirror.tables.filter((one) => isSameTable(one, table) && mirror.rowsOf(one).has(key));
  return { name, differences: new Differences(), changes, placesOf, ...rewinder };
}
