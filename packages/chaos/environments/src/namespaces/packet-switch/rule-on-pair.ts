import { type Draw, drawLatency, drawsOf, drawsOfConnections, strikes, TokenBucket, unharmed } from '@qflow/links';
import { carriesBytes, connectionOf, flippableFrom, mixed } from './frame.ts';
import { Garbler } from './garble.ts';
import type { PacketRule } from './packet-rule.ts';

/** A rule in force, on a set of directions. */
export interface PlacedRule {
  /** Unlike that of any other rule in force. */
  readonly id: string;
  readonly rule: PacketRule;
  /** Decides its draws, together with the ends of each link. */
  readonly seed: number;
  /** Share of the TCP connections that it hits, the same ones in both directions; packets of no connection are hit. */
  readonly connectionShare: number;
  readonly links: readonly { readonly from: string; readonly to: string }[];
}

/** What one rule does with one packet. */
export interface Decision {
  isLost: boolean;
  waitMs: number;
  /** It may be overtaken by what comes later, or overtake. */
  isOutOfOrder: boolean;
  isDoubled: boolean;
  /** Which bit is flipped: the byte's place times 8, and the bit. −1: none. */
  flippedBit: number;
}

export interface RuleCounter {
  readonly id: string;
  readonly kind: PacketRule['kind'];
  /** Packets that it has seen, whatever others did with them. */
  readonly packets: number;
  readonly bytes: number;
  /** How often it acted: lost, delayed, doubled, held back, flipped. */
  readonly effects: number;
  /** Packets that were lost to it and, in the order of the rules, to none before it. */
  readonly lost: number;
}

/** A rule as it works on one direction: its draws, its tokens and its counters. */
export class RuleOnPair {
  readonly placed: PlacedRule;
  packets = 0;
  bytes = 0;
  effects = 0;
  lost = 0;
  readonly #draw: Draw;
  readonly #sinceMs: number;
  /** Decides which connections it hits. */
  readonly #salt: number;
  /** `bandwidth` alone has one. */
  readonly #bucket: TokenBucket | null;
  readonly #garbler = new Garbler();
  readonly #strike = { ...unharmed };
  /** Filled anew for each packet. */
  readonly #decision: Decision = { isLost: false, waitMs: 0, isOutOfOrder: false, isDoubled: false, flippedBit: -1 };

  constructor(placed: PlacedRule, from: string, to: string, nowMs: number) {
    const { rule, seed } = placed;
    this.placed = placed;
    this.#sinceMs = nowMs;
    this.#draw = drawsOf(seed, from, to);
    this.#salt = Math.floor(drawsOfConnections(seed)() * 2 ** 32);
    this.#bucket = rule.kind === 'bandwidth' ? new TokenBucket(rule) : null;
  }

  get counter(): RuleCounter {
    const { packets, bytes, effects, lost } = this;
    return { id: this.placed.id, kind: this.placed.rule.kind, packets, bytes, effects, lost };
  }

  /** What it does with a packet that comes now. Has to see every packet of its direction. Valid until it is asked again. */
  decide(packet: Uint8Array, nowMs: number): Readonly<Decision> {
    const decision = this.#decision;
    decision.isLost = false;
    decision.waitMs = 0;
    decision.isOutOfOrder = false;
    decision.isDoubled = false;
    decision.flippedBit = -1;
    this.packets += 1;
    this.bytes += packet.length;
    if (this.#hits(packet) && this.#acts(packet, nowMs, decision)) {
      this.effects += 1;
    }
    return decision;
  }

  /**
   * `bandwidth`: how long a packet waits that no rule has lost; null when the queue has no room for it. 0 for all others.
   * @param atMs when it comes to this rule, after those before it
   */
  queue(packet: Uint8Array, atMs: number): number | null {
    const { rule } = this.placed;
    if (rule.kind !== 'bandwidth' || this.#bucket === null || !this.#hits(packet)) {
      return 0;
    }
    const waitingBytes = -this.#bucket.tokens(atMs);
    // Its queue has room for one packet at least, or it would be a cut.
    if (waitingBytes > 0 && waitingBytes + packet.length > rule.queueBytes) {
      this.effects += 1;
      return null;
    }
    const waitMs = this.#bucket.take(packet.length, atMs);
    this.effects += waitMs > 0 ? 1 : 0;
    return waitMs;
  }

  #hits(packet: Uint8Array): boolean {
    const { connectionShare } = this.placed;
    if (connectionShare >= 1) {
      return true;
    }
    const connection = connectionOf(packet);
    return connection === 0 || mixed(connection ^ this.#salt) / 2 ** 32 < connectionShare;
  }

  #acts(packet: Uint8Array, nowMs: number, decision: Decision): boolean {
    const { rule } = this.placed;
    switch (rule.kind) {
      case 'cut':
        decision.isLost = rule.flapping === undefined || isCutting(rule.flapping, nowMs - this.#sinceMs);
        return decision.isLost;
      case 'stall':
        decision.isLost = carriesBytes(packet);
        return decision.isLost;
      case 'delay':
        decision.waitMs = drawLatency(rule, this.#draw);
        decision.isOutOfOrder = rule.mayReorder;
        return decision.waitMs > 0;
      case 'bandwidth':
        return false;
      case 'packet-garbling':
        return this.#garbler.garble(packet, rule.share, this.#draw);
      default:
        return this.#strikes(rule, packet, decision);
    }
  }

  #strikes(rule: StrikingPacketRule, packet: Uint8Array, decision: Decision): boolean {
    const from = rule.kind === 'packet-corruption' ? flippableFrom(packet, rule.where) * 8 : 0;
    const strike = Object.assign(this.#strike, unharmed);
    const acted = strikes(rule, packet.length * 8 - from, this.#draw, strike);
    decision.isLost = strike.isLost;
    decision.isDoubled = strike.isDoubled;
    decision.waitMs = strike.overtakenByMs;
    decision.isOutOfOrder = strike.overtakenByMs > 0;
    decision.flippedBit = strike.flippedBit < 0 ? -1 : from + strike.flippedBit;
    return acted;
  }
}

type StrikingPacketRule = Extract<
  PacketRule,
  { readonly kind: `packet-${'loss' | 'duplication' | 'reordering' | 'corruption'}` }
>;

const isCutting = (
  { cutMs, wholeMs }: { readonly cutMs: number; readonly wholeMs: number },
  sinceMs: number,
): boolean => sinceMs % (cutMs + wholeMs) < cutMs;
