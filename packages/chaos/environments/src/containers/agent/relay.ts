import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type Effect, effectOf, type RelayRule } from './effects.ts';
import { createDetour, DEVICE_MAC, RELAY_ADDRESS, RELAYED_MAC, VXLAN_PORT } from './kernel.ts';
import { ETHERNET_AT, type Packet, packetIn } from './packet.ts';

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
  timer?: NodeJS.Timeout;
}

/** A full queue drops packets, as that of a router does. */
const QUEUE_BYTES = 8 * 1024 * 1024;
const returnHeader = Buffer.from(`${DEVICE_MAC}${RELAYED_MAC}`.replaceAll(':', ''), 'hex');

export type Relay = Awaited<ReturnType<typeof openRelay>>;

/** Holds or changes incoming packets. Each passes the rules of its sender in their order, so that rules add up. */
export async function openRelay() {
  const socket = createSocket({ type: 'udp4', recvBufferSize: QUEUE_BYTES });
  await once(socket.bind(0, RELAY_ADDRESS), 'listening');
  await createDetour(socket.address().port);
  const stages: Stage[] = [];

  socket.on('message', (frame) => {
    // The device sends frames of its own, such as IPv6's router solicitations.
    const isOwn = frame.subarray(ETHERNET_AT + 6, ETHERNET_AT + 12).equals(returnHeader.subarray(0, 6));
    const packet = isOwn ? null : packetIn(frame);
    if (packet !== null) pass(packet, 0);
  });

  function pass(packet: Packet, first: number): void {
    const stage = stages.find(({ given }, index) => index >= first && given.addresses.includes(packet.source));
    if (stage === undefined) {
      returnHeader.copy(packet.frame, ETHERNET_AT);
      socket.send(packet.frame, VXLAN_PORT, '127.0.0.1', () => undefined);
      return;
    }
    const { counter, held } = stage;
    const nowMs = performance.now();
    const times = counter.heldBytes > QUEUE_BYTES ? [] : stage.effect(packet, nowMs);
    counter.bytes += packet.frame.length;
    if (times !== null) counter.effects += 1;
    for (const atMs of times ?? [nowMs]) {
      held.splice(held.findLastIndex((other) => other.atMs <= atMs) + 1, 0, { atMs, packet });
      counter.heldBytes += packet.frame.length;
    }
    release(stage, nowMs);
  }

  function release(stage: Stage, untilMs: number): void {
    const { held, counter } = stage;
    clearTimeout(stage.timer);
    while (held.length > 0 && held[0]!.atMs <= untilMs) {
      const { packet } = held.shift()!;
      counter.heldBytes -= packet.frame.length;
      pass(packet, stages.indexOf(stage) + 1);
    }
    const waitMs = (held[0]?.atMs ?? Infinity) - untilMs;
    if (Number.isFinite(waitMs)) stage.timer = setTimeout(() => release(stage, performance.now()), waitMs);
  }

  return {
    /** A rule that is no longer listed releases its packets. */
    set(rules: readonly RelayRule[]): void {
      for (const stage of stages.filter(({ given }) => !rules.some(({ name }) => name === given.name))) {
        release(stage, Infinity);
        stages.splice(stages.indexOf(stage), 1);
      }
      for (const given of rules) {
        const effect = effectOf(given, performance.now());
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
