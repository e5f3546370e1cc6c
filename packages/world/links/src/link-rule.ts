/**
 * What happens on one direction of a link, as plain data. Several on one direction add up: delays and stalls one after the
 * other, the narrowest bandwidth, the smallest limit, and a cut holds whatever the others would let through. A rule holds
 * what it delays and lets it go on when it is removed; only `reset`, `limit`, and rules on calls, messages and packets lose anything.
 */
export type LinkRule =
  /** Bytes, closes and handshakes are held, as TCP does over a partition. Flapping: cut for so long, whole for so long. */
  | { readonly kind: 'cut'; readonly flapping?: Flapping | undefined }
  /** Bytes and closes are held; handshakes get through: a peer that accepts and says nothing. */
  | { readonly kind: 'stall' }
  /** Breaks every connection now, and each new one as soon as it carries a byte in this direction. */
  | { readonly kind: 'reset' }
  /** Everything arrives later, in order. */
  | ({ readonly kind: 'delay' } & Latency)
  /** A token bucket: `burstBytes` at once, `bytesPerSecond` in the long run. */
  | ({ readonly kind: 'bandwidth' } & Bandwidth)
  /**
   * What TCP makes of lost packets: each is lost with this probability, again after each retransmission, and all that
   * follows waits for it. Nothing is lost to the ends of the connection. A link that loses every packet is cut.
   */
  | ({ readonly kind: 'packet-loss' } & PacketLoss)
  /** Breaks a connection once it has carried so many bytes in this direction since the rule came; what is beyond is lost. */
  | { readonly kind: 'limit'; readonly bytes: number }
  /** The end of a connection is noticed later; what was sent on it is not. */
  | { readonly kind: 'slow-close'; readonly delayMs: number }
  /** True faults of packets, under TCP, and of messages, above it: each is hit with this probability. */
  | ({ readonly kind: 'message-loss' } & OfMessages)
  /** It arrives twice. */
  | { readonly kind: 'packet-duplication'; readonly share: number }
  | ({ readonly kind: 'message-duplication' } & OfMessages)
  /** It arrives up to `byMs` later than it would, so that others overtake it. */
  | { readonly kind: 'packet-reordering'; readonly share: number; readonly byMs: number }
  | ({ readonly kind: 'message-reordering'; readonly byMs: number } & OfMessages)
  /** One of its bits is flipped. Checksums see that of a packet, which is as good as lost; nothing sees that of a message. */
  | { readonly kind: 'packet-corruption'; readonly share: number }
  | ({ readonly kind: 'message-corruption' } & OfMessages)
  /** The payload of a packet is changed, and gets a checksum that fits. So the wrong bytes reach the receiving program. */
  | { readonly kind: 'packet-garbling'; readonly share: number }
  /** The sender has so much bulk to send besides: messages that mean nothing, and that its peer throws away. */
  | { readonly kind: 'message-flood'; readonly bytesPerSecond: number; readonly messageBytes: number }
  | CallRule;

/** Rules on the direction from a caller to its dependency. They need a proxy that knows which end is which. */
export type CallRule =
  /** Resets open connections and closes the port. */
  | { readonly kind: 'refuse' }
  /** Requests arrive, and a reset takes the place of some responses. */
  | { readonly kind: 'response-loss' }
  /** The proxy responds, and the request never arrives. */
  | { readonly kind: 'http-error'; readonly status: number; readonly retryAfterSeconds?: number | undefined }
  /** The connection ends in the middle of each response body. */
  | { readonly kind: 'http-truncation' };

export const callRuleKinds: readonly string[] = ['refuse', 'response-loss', 'http-error', 'http-truncation'];

export interface OfMessages {
  readonly share: number;
  /** Hits only messages that begin with one of these bytes, by which most protocols tell kinds of messages apart. Absent: all. */
  readonly only?: readonly number[] | undefined;
}

/** Whether a rule leaves this message alone for what it begins with. */
export const spares = (rule: LinkRule, message: Uint8Array): boolean =>
  'only' in rule && rule.only !== undefined && !rule.only.includes(message[0] ?? -1);

export interface Flapping {
  readonly cutMs: number;
  readonly wholeMs: number;
}

/**
 * A distribution of delays. `jitterMs` is how far it spreads: `uniform` from 0 to it, `normal` with it as the standard
 * deviation (never below `delayMs` less thrice that, nor below 0), `pareto` with it as the mean of a long tail.
 */
export interface Latency {
  readonly delayMs: number;
  readonly jitterMs: number;
  readonly distribution: 'uniform' | 'normal' | 'pareto';
}

export interface Bandwidth {
  readonly bytesPerSecond: number;
  readonly burstBytes: number;
}

export interface PacketLoss {
  readonly share: number;
  /** How long the first retransmission takes; it doubles with each further loss of the same packet, up to 64 times. */
  readonly retransmitMs: number;
}

/** What exists only where packets do, and not streams or messages. */
export type PacketRule = Extract<
  LinkRule,
  { readonly kind: 'packet-duplication' | 'packet-reordering' | 'packet-corruption' | 'packet-garbling' }
>;

export const isOfPackets = (rule: LinkRule): rule is PacketRule =>
  ['packet-duplication', 'packet-reordering', 'packet-corruption', 'packet-garbling'].includes(rule.kind);

/** Whether it holds everything as a cut does, handshakes too. A flapping cut does so at first. */
export const isCut = (rule: { readonly kind: string; readonly share?: number }): boolean =>
  rule.kind === 'cut' || (rule.kind === 'packet-loss' && rule.share === 1);

/** Whether nothing gets through for as long as this rule is there, so that the two ends are as good as cut off. */
export function isBlocking(rule: LinkRule): boolean {
  switch (rule.kind) {
    case 'stall':
    case 'reset':
      return true;
    case 'packet-corruption':
    case 'message-loss':
      return rule.share === 1;
    default:
      return isCut(rule);
  }
}

const positive = ['cutMs', 'wholeMs', 'bytesPerSecond', 'burstBytes', 'retransmitMs', 'byMs', 'messageBytes'];
const atLeastZero = ['delayMs', 'jitterMs', 'bytes'];

/** @throws RangeError that names the rule, its field, and the value which no link can have */
export function checkLinkRule(rule: LinkRule): LinkRule {
  const { kind, ...fields } = rule;
  const values = { ...fields, ...('flapping' in fields ? fields.flapping : {}) };
  for (const [name, value] of Object.entries(values)) {
    if (positive.includes(name) && !(typeof value === 'number' && value > 0 && Number.isFinite(value))) {
      throw new RangeError(`The ${name} of a "${kind}" has to be above 0, not ${value}.`);
    }
    if (atLeastZero.includes(name) && !(typeof value === 'number' && value >= 0 && Number.isFinite(value))) {
      throw new RangeError(`The ${name} of a "${kind}" has to be 0 or more, not ${value}.`);
    }
    if (name === 'share' && !(typeof value === 'number' && value >= 0 && value <= 1)) {
      throw new RangeError(`The share of a "${kind}" has to be from 0 to 1, not ${value}.`);
    }
  }
  return rule;
}
