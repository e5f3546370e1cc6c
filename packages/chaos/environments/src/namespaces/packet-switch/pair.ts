import { flipBit } from './frame.ts';
import { PacketQueue, type QueuedPacket } from './packet-queue.ts';
import type { RuleCounter, RuleOnPair } from './rule-on-pair.ts';

/** What has become of the packets of one direction. All that came were lost, did not fit, wait, or have been sent on. */
export interface PairCounters {
  readonly from: string;
  readonly to: string;
  /** Packets that came, and their bytes with the headers of Ethernet and VXLAN. */
  readonly packets: number;
  readonly bytes: number;
  /** Lost to a rule, packets that a `bandwidth` had no room for included. */
  readonly lost: number;
  /** More waited than this direction holds. No rule asked for it. */
  readonly overflowed: number;
  /** Sent on, each doubled one twice. */
  readonly sent: number;
  readonly delayed: number;
  readonly doubled: number;
  /** Packets with a flipped bit that were sent on. */
  readonly corrupted: number;
  readonly waitingPackets: number;
  readonly waitingBytes: number;
  /** Of the rules in force, in their order. */
  readonly rules: readonly RuleCounter[];
}

/** As many bytes wait in one direction at most: enough for 400 MB/s at 10 ms. */
export const mostWaitingBytes = 4 * 1024 * 1024;

const none: QueuedPacket['waits'] = [];

/** One direction between two nodes: its rules, and the packets that wait in it. */
export class Pair {
  readonly from: string;
  readonly to: string;
  readonly #send: (packet: Uint8Array) => void;
  readonly #queue = new PacketQueue();
  #rules: readonly RuleOnPair[] = [];
  #counts = { packets: 0, bytes: 0, lost: 0, overflowed: 0, sent: 0, delayed: 0, doubled: 0, corrupted: 0 };

  constructor(from: string, to: string, send: (packet: Uint8Array) => void) {
    this.from = from;
    this.to = to;
    this.#send = send;
  }

  get rules(): readonly RuleOnPair[] {
    return this.#rules;
  }

  /** What waited for rules that are gone goes on by `sendDue`. */
  setRules(rules: readonly RuleOnPair[]): void {
    this.#rules = rules;
    this.#queue.keepWaitsOf(rules);
  }

  get nextDueMs(): number {
    return this.#queue.nextDueMs;
  }

  counters(): PairCounters {
    return {
      from: this.from,
      to: this.to,
      ...this.#counts,
      waitingPackets: this.#queue.length,
      waitingBytes: this.#queue.bytes,
      rules: this.#rules.map(({ counter }) => counter),
    };
  }

  /** Sends on whatever is due by then. */
  sendDue(dueByMs: number): void {
    for (let packet = this.#queue.take(dueByMs); packet !== undefined; packet = this.#queue.take(dueByMs)) {
      this.#sendOn(packet.bytes);
    }
  }

  /** A packet has come; it is the direction's from now on, which changes it. */
  receive(packet: Uint8Array, nowMs: number): void {
    const counts = this.#counts;
    counts.packets += 1;
    counts.bytes += packet.length;
    if (this.#rules.length === 0) {
      this.#pass(packet, nowMs, none, false);
      return;
    }
    let lostTo: RuleOnPair | null = null;
    let isOutOfOrder = false;
    let copies = 1;
    // One at most, however many rules strike: two flips may cancel out in a checksum, and wrong bytes would reach the node.
    let flippedBit = -1;
    const waits: { readonly rule: RuleOnPair; readonly ms: number }[] = [];
    for (const rule of this.#rules) {
      const decision = rule.decide(packet, nowMs);
      lostTo ??= decision.isLost ? rule : null;
      isOutOfOrder ||= decision.isOutOfOrder;
      copies += decision.isDoubled ? 1 : 0;
      if (flippedBit < 0) {
        flippedBit = decision.flippedBit;
      }
      if (decision.waitMs > 0) {
        waits.push({ rule, ms: decision.waitMs });
      }
    }
    lostTo ??= this.#throttle(packet, nowMs, waits);
    if (lostTo !== null) {
      lostTo.lost += 1;
      counts.lost += 1;
      return;
    }
    if (flippedBit >= 0) {
      flipBit(packet, flippedBit >> 3, flippedBit & 7);
      counts.corrupted += 1;
    }
    counts.delayed += waits.length > 0 ? 1 : 0;
    counts.doubled += copies - 1;
    for (let copy = 0; copy < copies; copy += 1) {
      this.#pass(packet, nowMs, waits, isOutOfOrder);
    }
  }

  /** The narrow places come first, one after the other, before the long way. Returns the one that has no room. */
  #throttle(
    packet: Uint8Array,
    nowMs: number,
    waits: { readonly rule: RuleOnPair; readonly ms: number }[],
  ): RuleOnPair | null {
    let atMs = nowMs;
    for (const rule of this.#rules) {
      const ms = rule.queue(packet, atMs);
      if (ms === null) {
        return rule;
      }
      if (ms > 0) {
        atMs += ms;
        waits.push({ rule, ms });
      }
    }
    return null;
  }

  #pass(bytes: Uint8Array, nowMs: number, waits: QueuedPacket['waits'], isOutOfOrder: boolean): void {
    if (waits.length === 0 && this.#queue.length === 0) {
      this.#sendOn(bytes);
    } else if (this.#queue.bytes + bytes.length > mostWaitingBytes) {
      this.#counts.overflowed += 1;
    } else {
      this.#queue.add({ bytes, arrivedMs: nowMs, waits, isOutOfOrder, dueMs: 0 });
      // Behind nothing that still waits, it goes at once.
      this.sendDue(nowMs);
    }
  }

  #sendOn(bytes: Uint8Array): void {
    this.#counts.sent += 1;
    this.#send(bytes);
  }
}
