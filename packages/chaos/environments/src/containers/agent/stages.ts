import { type Effect, effectOf, type RelayRule } from './effects.ts';
import type { Packet } from './packet.ts';

export interface Counter {
  bytes: number;
  heldBytes: number;
  effects: number;
}

interface Stage {
  given: RelayRule;
  effect: Effect;
  readonly counter: Counter;
  /** Sorted by time. */
  readonly held: { readonly atMs: number; readonly packet: Packet }[];
}

/** A full queue drops packets, as that of a router does. */
export const QUEUE_BYTES = 8 * 1024 * 1024;

/** The relay's decisions, without socket or clock. Each packet passes the rules of its sender in their order, so that rules add up. */
export function relayStages(send: (packet: Packet) => void) {
  const stages: Stage[] = [];

  function pass(packet: Packet, first: number, nowMs: number): void {
    const stage = stages.find(({ given }, index) => index >= first && given.addresses.includes(packet.source));
    if (stage === undefined) {
      send(packet);
      return;
    }
    const { counter, held } = stage;
    const times = counter.heldBytes > QUEUE_BYTES ? [] : stage.effect(packet, nowMs);
    counter.bytes += packet.frame.length;
    if (times !== null) counter.effects += 1;
    for (const atMs of times ?? [nowMs]) {
      held.splice(held.findLastIndex((other) => other.atMs <= atMs) + 1, 0, { atMs, packet });
      counter.heldBytes += packet.frame.length;
    }
  }

  function release(stage: Stage, untilMs: number, nowMs: number): void {
    const { held, counter } = stage;
    while (held.length > 0 && held[0]!.atMs <= untilMs) {
      const { packet } = held.shift()!;
      counter.heldBytes -= packet.frame.length;
      pass(packet, stages.indexOf(stage) + 1, nowMs);
    }
  }

  return {
    receive: (packet: Packet, nowMs: number): void => pass(packet, 0, nowMs),

    /** Returns the time at which the next packet is due, or Infinity. Call it after each `receive` and `set`. */
    sendDue(nowMs: number): number {
      for (const stage of stages) release(stage, nowMs, nowMs);
      return Math.min(...stages.map(({ held }) => held[0]?.atMs ?? Infinity));
    },

    /** A rule that is no longer listed releases its packets. */
    set(rules: readonly RelayRule[], nowMs: number): void {
      for (const stage of stages.filter(({ given }) => !rules.some(({ name }) => name === given.name))) {
        release(stage, Infinity, nowMs);
        stages.splice(stages.indexOf(stage), 1);
      }
      for (const given of rules) {
        const effect = effectOf(given, nowMs);
        const known = stages.find((stage) => stage.given.name === given.name);
        if (known === undefined) {
          stages.push({ given, effect, counter: { bytes: 0, heldBytes: 0, effects: 0 }, held: [] });
          continue;
        }
        if (JSON.stringify(known.given.rule) !== JSON.stringify(given.rule)) known.effect = effect;
        known.given = given;
      }
    },

    counters: () => stages.map(({ given, counter }) => [given.name, counter] as const),
  };
}
