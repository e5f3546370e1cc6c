import type { CallProtocol, Cluster, LeftOut, Service } from '@qflow/core';
import { traitsOf, whyUndecoded } from '@qflow/protocols';
import { Mirror, rewinders } from '@qflow/protocols/readers';
import type { Application } from '@qflow/systems';
import { isStartedByRun, protocolOf } from '../state/dependencies.ts';
import { Differences } from './differences.ts';
import { cannotRewind } from './part.ts';

export const isOfApplication = ({ role, isBackend, isTool }: Service): boolean =>
  !isTool && (role !== 'dependency' || isBackend === true);

/** The stores to rewind, caches last: a job that comes back must find its rows. @throws Error for a store that is not the run's own */
export async function storesOf(application: Application, cluster: Cluster) {
  const traffic = (await cluster.links?.calls?.traffic()) ?? [];
  const stores: { name: string; protocol: CallProtocol }[] = [];
  const leftOut: LeftOut[] = [];
  for (const service of application.services.filter((one) => !isOfApplication(one) && !one.isTool)) {
    const { name, nodes, hasData } = service;
    const protocol = protocolOf(service, traffic);
    const isStore = protocol in rewinders || (service.protocol ?? '') in rewinders;
    if (isStore && !isStartedByRun(service, application))
      throw cannotRewind(name, 'the run has not created it; replace its "url" by a preset');
    const why = whyUndecoded(protocol);
    if (why)
      leftOut.push({ what: `the data of ${name}`, why: `it is not rewound, since its calls are not decoded: ${why}` });
    if (traitsOf(protocol).isBroker)
      leftOut.push({
        what: `the queues of ${name}`,
        why: 'they are not rewound; each rewind waits for the acks of their consumers',
      });
    // A pooler or a replica follows the store that it calls.
    if (!(protocol in rewinders) || traffic.some((link) => nodes.includes(link.from) && link.protocol === protocol))
      continue;
    if (nodes.length > 1) throw cannotRewind(name, 'it has several nodes; start one');
    if (hasData === false)
      throw cannotRewind(name, 'its data may be older than the run; start it in {data}, or use a preset');
    stores.push({ name, protocol });
  }
  const rankOf = ({ protocol }: (typeof stores)[number]) => Number(traitsOf(protocol).usuallyCaches);
  return { stores: stores.sort((one, other) => rankOf(one) - rankOf(other)), leftOut };
}

export type StorePart = Awaited<ReturnType<typeof openStore>>;

export async function openStore(name: string, protocol: CallProtocol, url: URL) {
  const mirror = new Mirror();
  const { refresh, ...rewinder } = await rewinders[protocol]!(url, mirror);
  async function changes() {
    await refresh();
    const found = mirror.changes();
    mirror.forgetChanges();
    return found;
  }
  return { name, differences: new Differences(), changes, ...rewinder };
}
