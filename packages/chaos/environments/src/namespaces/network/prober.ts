import type { ChildProcess } from 'node:child_process';
import type { LinkProbe, ProbeRequest } from '@qflow/core';
import { entryFile } from '@qflow/host';
import type { Namespaces } from './namespaces.ts';
import type { ProbeAnswer, ProbeOrder } from './probe-end/messages.ts';
import { inNetworkOf, spawnHere } from './programs.ts';

/** Measures links from end to end: an end in each namespace, for every link that starts or ends there. */
export interface Prober {
  probe(request: ProbeRequest): Promise<readonly LinkProbe[]>;
}

/** How long the connections of a probe may take to be made; what is cut makes none, and is not broken for that. */
const connectsWithinMs = 100;

type Ask = ProbeOrder extends infer Order ? (Order extends unknown ? Omit<Order, 'id'> : never) : never;

export async function openProber({ places, pidOf }: Namespaces): Promise<Prober> {
  const ends = await Promise.all(
    places.all.map(async (place) => {
      const program = [
        ...inNetworkOf(pidOf(place)),
        process.execPath,
        entryFile(import.meta.url, 'namespaces/network/probe-end/main.js'),
      ];
      return [place.name, await probeEnd(spawnHere(program, ['ignore', 'ignore', 'inherit', 'ipc']))] as const;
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
            const answer = await at(from)({ ask: 'connect', to: to.map(addressOf), withinMs: connectsWithinMs });
            return [from, answer.reply === 'connected' ? answer.broken : []] as const;
          }),
        ),
      );
      await Promise.all([...receivers.keys()].map((to) => at(to)({ ask: 'expect', probe })));
      await Promise.all(
        [...senders].map(([from, to]) =>
          at(from)({ ask: 'send', probe, to: to.map(addressOf), count, everyMs, bytes }),
        ),
      );
      const arrived = new Map(
        await Promise.all(
          [...receivers].map(async ([to, from]) => {
            const answer = await at(to)({ ask: 'collect', probe, messages: from.length * count, withinMs });
            return [to, answer.reply === 'arrived' ? answer.arrived : []] as const;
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

/** Resolves with a way to ask it, once it listens. */
async function probeEnd(child: ChildProcess): Promise<(order: Ask) => Promise<ProbeAnswer>> {
  const waiting = new Map<number, { resolve(answer: ProbeAnswer): void; reject(error: Error): void }>();
  let asked = 0;
  let hasEnded = false;
  const gone = (): Error => new Error('One end of the probes has ended');
  const answerTo = (id: number): Promise<ProbeAnswer> =>
    new Promise((resolve, reject) => {
      if (hasEnded) {
        reject(gone());
        return;
      }
      waiting.set(id, { resolve, reject });
    });
  child.on('message', (answer: ProbeAnswer) => {
    waiting.get(answer.id)?.resolve(answer);
    waiting.delete(answer.id);
  });
  child.once('exit', () => {
    hasEnded = true;
    for (const { reject } of waiting.values()) {
      reject(gone());
    }
  });
  await answerTo(0);
  return (order) => {
    asked += 1;
    const answer = answerTo(asked);
    child.send({ id: asked, ...order }, () => undefined);
    return answer;
  };
}
