import type { LinkRule } from '@qflow/core';
import { type Draw, drawLatency, drawsOf, strikes, TokenBucket, unharmed } from '@qflow/links';
import { lossShares, purposeOfResponse } from '@qflow/protocols';
import { PROBE_PORT } from './kernel.ts';
import { FIN, type Packet, RST, turnIntoReset } from './packet.ts';

/** A rule on the packets of one sender. */
export interface RelayRule {
  /** Unique to the rule and the sender. */
  readonly name: string;
  readonly addresses: readonly string[];
  readonly rule: LinkRule;
  /** With the two ends, it decides the rule's draws. */
  readonly seed: number;
  readonly from: string;
  readonly to: string;
}

/** The times at which copies of the packet go on: none if it is lost, Infinity until the rule ends. Null: the rule does not act. */
export type Effect = (packet: Packet, nowMs: number) => readonly number[] | null;

export function effectOf({ rule, seed, from, to }: RelayRule, sinceMs: number): Effect {
  const draw = drawsOf(seed, from, to);
  switch (rule.kind) {
    case 'cut': {
      const { cutMs, wholeMs } = rule.flapping!;
      return (_, nowMs) => ((nowMs - sinceMs) % (cutMs + wholeMs) < cutMs ? [] : null);
    }
    case 'stall':
      return ({ tcp }) => (tcp?.payload.length === 0 && (tcp.flags & (FIN | RST)) === 0 ? null : [Infinity]);
    case 'delay': {
      let lastDueMs = -Infinity;
      return (_, nowMs) => {
        lastDueMs = Math.max(lastDueMs, nowMs + drawLatency(rule, draw));
        return [lastDueMs];
      };
    }
    case 'bandwidth': {
      const bucket = new TokenBucket(rule);
      return ({ frame }, nowMs) => {
        const waitMs = bucket.take(frame.length, nowMs);
        return waitMs > 0 ? [nowMs + waitMs] : null;
      };
    }
    case 'packet-duplication':
    case 'packet-reordering':
    case 'packet-corruption':
      return ({ ipPayload }, nowMs) => {
        const strike = { ...unharmed };
        if (!strikes(rule, ipPayload.length * 8, draw, strike)) return null;
        if (strike.flippedBit >= 0) ipPayload[strike.flippedBit >> 3]! ^= 1 << (strike.flippedBit & 7);
        return strike.isDoubled ? [nowMs, nowMs] : [nowMs + strike.overtakenByMs];
      };
    case 'response-loss':
      return responseLoss(draw);
    default:
      throw new Error(`the relay knows no rule "${rule.kind}"`);
  }
}

/** The first response to a possible write is always lost, so that even rare writes meet the fault. */
function responseLoss(draw: Draw): Effect {
  let hasHitWrite = false;
  return ({ frame, tcp }, nowMs) => {
    if (tcp === undefined || tcp.payload.length === 0) return null;
    if (frame.readUInt16BE(tcp.at) === PROBE_PORT) {
      turnIntoReset(frame, tcp.at);
      // Only real calls count as effects.
      return null;
    }
    const purpose = purposeOfResponse(tcp.payload.toString('latin1'));
    const isFirst = !hasHitWrite && (purpose === 'write' || purpose === 'unknown');
    hasHitWrite ||= isFirst;
    if (!isFirst && draw() >= lossShares[purpose]) return null;
    turnIntoReset(frame, tcp.at);
    return [nowMs];
  };
}
