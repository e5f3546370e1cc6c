import type { LinkRule } from '@qflow/core';
import { FIN, type Packet, RST } from './packet.ts';

/** A rule on the packets of one sender. */
export interface RelayRule {
  /** Unique to the rule and the sender. */
  readonly name: string;
  readonly addresses: readonly string[];
  readonly rule: LinkRule;
  /** Seeded numbers, used in a circle: delays in milliseconds for `delay`, else numbers from 0 to 1. */
  readonly draws: readonly number[];
}

/** The times at which copies of the packet go on: none if it is lost, Infinity until the rule ends. Null: the rule does not act. */
export type Effect = (packet: Packet, nowMs: number) => readonly number[] | null;

export function effectOf({ rule, draws }: RelayRule, sinceMs: number): Effect {
  let drawn = 0;
  const draw = (): number => draws[drawn++ % draws.length]!;
  let busyUntilMs = -Infinity;

  switch (rule.kind) {
    case 'cut': {
      const { cutMs, wholeMs } = rule.flapping!;
      return (_, nowMs) => ((nowMs - sinceMs) % (cutMs + wholeMs) < cutMs ? [] : null);
    }
    case 'stall':
      return ({ tcp }) => (tcp?.payload.length === 0 && (tcp.flags & (FIN | RST)) === 0 ? null : [Infinity]);
    case 'delay':
      return (_, nowMs) => {
        busyUntilMs = Math.max(busyUntilMs, nowMs + draw());
        return [busyUntilMs];
      };
    case 'bandwidth': {
      const msPerByte = 1_000 / rule.bytesPerSecond;
      return ({ frame }, nowMs) => {
        busyUntilMs = Math.max(busyUntilMs, nowMs - rule.burstBytes * msPerByte) + frame.length * msPerByte;
        return busyUntilMs > nowMs ? [busyUntilMs] : null;
      };
    }
    case 'packet-duplication':
      return (_, nowMs) => (draw() < rule.share ? [nowMs, nowMs] : null);
    case 'packet-reordering':
      return (_, nowMs) => (draw() < rule.share ? [nowMs + draw() * rule.byMs] : null);
    case 'packet-corruption':
      return ({ frame }, nowMs) => {
        if (draw() >= rule.share) return null;
        frame[frame.length - 1]! ^= 1;
        return [nowMs];
      };
    default:
      throw new Error(`the relay knows no rule "${rule.kind}"`);
  }
}
