import {
  type Checker,
  type Evidence,
  type FaultEvent,
  fail,
  type History,
  inconclusive,
  isFaultEvent,
  isNodeEvent,
  type NodeEvent,
  pass,
} from '@qflow/checkers';
import { field } from '../field.ts';

export interface NoticesDeadPeersOptions {
  /** As long as an end of a link that has fallen silent may take: the interval between signs of life, and the wait for one. */
  readonly withinMs: number;
}

/** Whoever says nothing for longer may have stood still, with all of its machine, and that is no time to notice anything in. */
const awakeMs = 250;

/**
 * Time counts only while an end is heard of, so that a busy machine decides nothing. Reads the fault events `links.stall` and
 * `links.remove`, and node events `peer-connected` and `peer-disconnected` `{peer}`, the index of a node.
 */
export function noticesDeadPeers({ withinMs }: NoticesDeadPeersOptions): Checker {
  return {
    name: 'notices-dead-peers',
    meaning: 'Both ends of a connection that stays open and carries nothing report within the bound that they lost it.',
    category: 'performance',
    reads: ['peer-connected', 'peer-disconnected'],

    check(history) {
      const said = history.events.filter(isNodeEvent).toSorted((one, other) => one.time - other.time);
      const measured: Evidence[] = [];
      let unnoticed: string | null = null;
      for (const { node, peer, stall, untilNs } of silentEnds(history)) {
        const own = said.filter((event) => event.node === node && event.honest);
        if (!isLinked(own, peer, stall.time)) continue;
        const during = own.filter(({ time }) => time > stall.time && time < untilNs);
        // The link has ended with the last life of the node.
        if (during.some(({ event }) => event === 'started')) continue;
        const lost = during.find((event) => event.event === 'peer-disconnected' && nameOf(event) === peer);
        const ranMs = runningMs(during, stall.time, lost?.time ?? untilNs);
        if (ranMs > withinMs) {
          const took = lost === undefined ? 'had not noticed' : 'noticed only';
          return fail(`${node} ${took} after ${ranMs.toFixed(0)} ms that ${peer} was silent, allowed are ${withinMs}`, [
            { ...stall },
            ...(lost === undefined ? [] : [{ ...lost }]),
          ]);
        }
        if (lost === undefined)
          unnoticed ??= `${node} did not notice that ${peer} was silent, and may not have had the time`;
        else measured.push({ node, peer, afterMs: (lost.time - stall.time) / 1e6 });
      }
      if (unnoticed !== null) return inconclusive(unnoticed);
      return measured.length > 0 ? pass(measured) : inconclusive('no link that was up fell silent');
    },
  };
}

interface SilentEnd {
  readonly node: string;
  readonly peer: string;
  readonly stall: FaultEvent;
  readonly untilNs: number;
}

/** Each end of each link that was stalled, unless something else was done to that node meanwhile. */
function silentEnds({ events }: History): readonly SilentEnd[] {
  const faultEvents = events.filter(isFaultEvent).filter(({ phase }) => phase === 'invoked');
  return faultEvents
    .filter(({ f }) => f === 'links.stall')
    .flatMap((stall) => {
      const { rule, links } = stall.value as {
        readonly rule: string;
        readonly links: readonly { readonly from: string; readonly to: string }[];
      };
      const removed = faultEvents.find(({ f, index, value }) => {
        return f === 'links.remove' && index > stall.index && partOf(value, 'rule') === rule;
      });
      const untilNs = removed?.time ?? events.at(-1)?.time ?? stall.time;
      const others = faultEvents
        .filter(({ time }) => time > stall.time && time < untilNs)
        .map(({ value }) => partOf(value, 'node'));
      const ends = new Map(
        links.flatMap(({ from, to }) => [
          [`${from} ${to}`, { node: from, peer: to, stall, untilNs }],
          [`${to} ${from}`, { node: to, peer: from, stall, untilNs }],
        ]),
      );
      return [...ends.values()].filter(({ node }) => !others.includes(node));
    });
}

const partOf = (value: unknown, name: string): unknown => (value as Readonly<Record<string, unknown>> | null)?.[name];

/** The peer that an event is about. */
const nameOf = (event: NodeEvent): string => `n${Number(field(event, 'peer')) + 1}`;

/** Whether the node had a link to the peer, by what it said last of it in the life that it had then. */
function isLinked(own: readonly NodeEvent[], peer: string, atNs: number): boolean {
  const last = own.findLast(
    (event) =>
      event.time <= atNs &&
      (event.event === 'started' || (/^peer-(dis)?connected$/.test(event.event) && nameOf(event) === peer)),
  );
  return last?.event === 'peer-connected';
}

/** For how long a node is known to have run between two moments, by what it said in them. */
function runningMs(said: readonly NodeEvent[], fromNs: number, toNs: number): number {
  const moments = [fromNs, ...said.map(({ time }) => time).filter((time) => time < toNs), toNs];
  return moments.slice(1).reduce((sum, time, place) => sum + Math.min((time - moments[place]!) / 1e6, awakeMs), 0);
}
