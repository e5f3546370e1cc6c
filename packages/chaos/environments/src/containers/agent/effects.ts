import type { LinkRule } from '@qflow/core';
import { type Draw, drawLatency, drawsOf, strikes, TokenBucket, unharmed } from '@qflow/links';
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

/** Most responses have to arrive, or a caller would never get to the last step of a transaction, nor finish a retry. */
const lossShares = { write: 1 / 3, unknown: 1 / 6, read: 1 / 12, setup: 0 };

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
    const purpose = purposeOf(tcp.payload.toString('latin1'));
    const isFirst = !hasHitWrite && (purpose === 'write' || purpose === 'unknown');
    hasHitWrite ||= isFirst;
    if (!isFirst && draw() >= lossShares[purpose]) return null;
    turnIntoReset(frame, tcp.at);
    return [nowMs];
  };
}

/** The relay sees no requests. PostgreSQL's responses tell of the login and of commits; an HTTP response may be to a write. */
function purposeOf(response: string): keyof typeof lossShares {
  if (response.startsWith('HTTP/1.')) return 'write';
  if (response === 'N' || response.startsWith('R\0\0\0')) return 'setup';
  if (response.slice(-6, -1) !== 'Z\0\0\0\x05') return 'unknown';
  return /(INSERT|UPDATE|DELETE|MERGE|COPY|CALL|COMMIT)[ \d]*.Z.{4}I$/s.test(response) ? 'write' : 'read';
}
