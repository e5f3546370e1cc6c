import type { LinkProbe, ProbeRequest } from '@qflow/core';
import { channelTo, entryFile } from '@qflow/host/programs';
import { inNetworkOf, spawnHere } from '../../deployment/linux/programs.ts';
import type { Namespaces } from './namespaces.ts';
import type { ProbeEndMethods } from './probe-end/main.ts';

/** Measures links from end to end: an end in each namespace, for every link that starts or ends there. */
export interface Prober {
  probe(request: ProbeRequest): Promise<readonly LinkProbe[]>;
}

/** How long the connections of a probe may take to be made; what is cut makes none, and is not broken for that. */
const connectsWithinMs = 100;

export async function openProber({ places, pidOf }: Namespaces): Promise<Prober> {
  const ends = await Promise.all(
    places.all.map(async (place) => {
      const program = [
        ...inNetworkOf(pidOf(place)),
        process.execPath,
        entryFile(import.meta.url, 'namespaces/network/probe-end/main.js'),
      ];
      const { call } = channelTo<ProbeEndMethods>(spawnHere(program, ['ignore', 'ignore', 'inherit', 'ipc']), {
        failure: (reason) => new Error(`The probes at ${place.name} fail: ${reason}`),
      });
      await call('listen');
      return [place.name, call] as const;
    }),
  );
  const endOf = new Map(ends);
  const addressOf = (name: string): string => places.of(name).address;
  let probes = 0;

  return {
    async probe({ links, count, everyMs, withinMs, bytes = 0 }) {
      probes += 1;
      const probe = probes;
      const senders = grouped(links, 'from');
      const receivers = grouped(links, 'to');
      const at = (name: string) => endOf.get(places.of(name).name)!;

      const broken = new Map(
        await Promise.all(
          [...senders].map(async ([from, to]) => {
            return [from, await at(from)('connect', to.map(addressOf), connectsWithinMs)] as const;
          }),
        ),
      );
      await Promise.all([...receivers.keys()].map((to) => at(to)('expect', probe)));
      await Promise.all(
        [...senders].map(([from, to]) => at(from)('send', { probe, to: to.map(addressOf), count, everyMs, bytes })),
      );
      const arrived = new Map(
        await Promise.all(
          [...receivers].map(async ([to, from]) => {
            return [to, await at(to)('collect', probe, from.length * count, withinMs)] as const;
          }),
        ),
      );
      return links.map(({ from, to }) => {
        const {
          delaysMs = [],
          doubled = 0,
          overtaken = 0,
        } = arrived.get(to)?.find((one) => one.from === addressOf(from)) ?? {};
        const isBroken = broken.get(from)?.includes(addressOf(to)) === true;
        return { from, to, sent: count, arrived: delaysMs.length, delaysMs, doubled, overtaken, broken: isBroken };
      });
    },
  };
}

function grouped(links: ProbeRequest['links'], by: 'from' | 'to'): ReadonlyMap<string, readonly string[]> {
  const groups = new Map<string, string[]>();
  for (const link of links) {
    const group = groups.get(link[by]) ?? [];
    groups.set(link[by], [...group, link[by === 'from' ? 'to' : 'from']]);
  }
  return groups;
}
