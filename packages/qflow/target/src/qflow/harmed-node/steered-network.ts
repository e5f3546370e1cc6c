import type { MessageProbe, MessageRule, MessagesProbed } from '@qflow/core';
import type { HostPorts } from '@qflow/engine-host';
import type { Clock, NodeIndex, Timer } from '@qflow/ports';
import { type Flood, startFlood } from './flood.ts';
import { MessageRuleAtWork, type MessageRuleCount, type Treatment } from './message-rule.ts';
import { isProbe, readProbe, writeProbe } from './probe-message.ts';

type HostNetwork = HostPorts['network'];

/** A network whose messages an experiment loses, doubles, delays or garbles where they leave the node. */
export interface SteeredNetwork extends HostNetwork {
  /** From now on these rules act, in this order, and no others; null: none. One that stays keeps its draws and its count. */
  rule(rules: readonly MessageRule[] | null): void;
  count(): readonly MessageRuleCount[];
  /** Sends messages that know nothing of rules through this port. Resolves when all have been handed over. */
  probe(order: MessageProbe): Promise<void>;
  /** What has come of a probe here, by sender. */
  probed(probe: number): readonly MessagesProbed[];
}

interface Arrivals {
  readonly delaysMs: Map<number, number>;
  latest: number;
  doubled: number;
  overtaken: number;
}

/** Probes whose arrivals are kept. */
const greatestProbes = 64;

export function steeredNetwork(network: HostNetwork, clock: Clock, nowNs = process.hrtime.bigint): SteeredNetwork {
  let atWork: readonly MessageRuleAtWork[] = [];
  let floods: readonly Flood[] = [];
  /** Messages that leave later, with what sends one at once. */
  const held = new Map<Timer, () => void>();
  const arrivals = new Map<number, Map<NodeIndex, Arrivals>>();

  const send: HostNetwork['send'] = (to, message, traffic) => {
    const isHit = ({ to: peer, only }: MessageRule): boolean =>
      peer === to && (only === undefined || only.includes(message[0] ?? -1) || isProbe(message));
    const rules = atWork.filter(({ rule }) => isHit(rule));
    if (rules.length === 0) {
      network.send(to, message, traffic);
      return;
    }
    const treatment: Treatment = { message, copies: 1, laterMs: 0 };
    for (const rule of rules) {
      rule.treat(treatment);
    }
    const leave = (): void => {
      for (let copy = 0; copy < treatment.copies; copy += 1) {
        network.send(to, treatment.message, traffic);
      }
    };
    if (treatment.laterMs === 0 || treatment.copies === 0) {
      leave();
    } else {
      hold(leave, treatment, rules);
    }
  };

  function hold(leave: () => void, { laterMs, message }: Treatment, rules: readonly MessageRuleAtWork[]): void {
    const holders = rules.filter(({ rule }) => rule.kind === 'reordering');
    const note = (bytes: number): void => {
      for (const holder of holders) {
        holder.heldBytes += bytes;
      }
    };
    note(message.length);
    const goOn = (): void => {
      held.delete(timer);
      timer.cancel();
      note(-message.length);
      leave();
    };
    const timer = clock.after(laterMs, goOn);
    held.set(timer, goOn);
  }

  function take(from: NodeIndex, message: Uint8Array): void {
    const read = readProbe(message);
    if (read === null) {
      return;
    }
    const { probe, number, sentNs } = read;
    const senders = arrivals.get(probe) ?? new Map<NodeIndex, Arrivals>();
    arrivals.set(probe, senders);
    const arrived = senders.get(from) ?? { delaysMs: new Map(), latest: -1, doubled: 0, overtaken: 0 };
    senders.set(from, arrived);
    if (arrived.delaysMs.has(number)) {
      arrived.doubled += 1;
    } else {
      arrived.delaysMs.set(number, Number(nowNs() - sentNs) / 1e6);
      arrived.overtaken += number < arrived.latest ? 1 : 0;
      arrived.latest = Math.max(arrived.latest, number);
    }
    const [oldest] = arrivals.keys();
    if (arrivals.size > greatestProbes && oldest !== undefined) {
      arrivals.delete(oldest);
    }
  }

  return {
    port: network.port,
    closed: network.closed,
    flushed: (withinMs) => network.flushed(withinMs),
    connected: () => network.connected(),
    flush: () => network.flush?.(),
    waiting: (to) => network.waiting(to),
    send,
    listen: (listener) =>
      network.listen({
        onMessage(from, message) {
          if (isProbe(message)) {
            take(from, message);
          } else {
            listener.onMessage(from, message);
          }
        },
        onConnected: (peer) => listener.onConnected(peer),
        onDisconnected: (peer) => listener.onDisconnected(peer),
      }),
    close() {
      for (const timer of held.keys()) {
        timer.cancel();
      }
      held.clear();
      for (const flood of floods) {
        flood.end();
      }
      network.close();
    },

    rule(wanted) {
      const rules = wanted ?? [];
      const flowing = floods;
      floods = rules
        .filter(({ kind }) => kind === 'flood')
        .map((wanted) => flowing.find(({ rule }) => isSame(rule, wanted)) ?? startFlood(wanted, network, clock));
      for (const flood of flowing.filter((one) => !floods.includes(one))) {
        flood.end();
      }
      const before = atWork;
      const others = rules.filter(({ kind }) => kind !== 'flood');
      atWork = others.map((wanted) => before.find(({ rule }) => isSame(rule, wanted)) ?? new MessageRuleAtWork(wanted));
      // What a rule held goes on with its end.
      if (before.some((rule) => rule.rule.kind === 'reordering' && !atWork.includes(rule))) {
        for (const goOn of [...held.values()]) {
          goOn();
        }
      }
    },
    count: () => [...atWork, ...floods].map((rule) => rule.count()),

    async probe({ probe, to, count, everyMs, bytes }) {
      for (let number = 0; number < count; number += 1) {
        if (number > 0) {
          await new Promise<void>((resolve) => clock.after(everyMs, resolve));
        }
        for (const peer of to) {
          send(peer, writeProbe({ probe, number, sentNs: nowNs() }, bytes));
        }
      }
    },

    probed: (probe) =>
      [...(arrivals.get(probe) ?? [])].map(([from, { delaysMs, doubled, overtaken }]) => ({
        from,
        delaysMs: [...delaysMs].sort(([one], [other]) => one - other).map(([, tookMs]) => tookMs),
        doubled,
        overtaken,
      })),
  };
}

const isSame = (one: MessageRule, other: MessageRule): boolean => JSON.stringify(one) === JSON.stringify(other);
