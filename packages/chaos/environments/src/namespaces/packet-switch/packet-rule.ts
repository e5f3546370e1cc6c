import type { LinkRule } from '@qflow/core';

/**
 * What happens to packets in one direction between two nodes. Several add up: delays one after the other, the narrowest
 * bandwidth, and a packet that any of them loses is lost. Each rule sees every packet of its direction, whatever the others do
 * with it, and draws from a stream of its own: taking one away leaves the decisions of the others as they were. (A `bandwidth`
 * has no draws; what others lose does not use it up.)
 *
 * `cut`, `stall`, `packet-loss` and `packet-corruption` lose packets; TCP sends them again, so that its bytes are held, as over a
 * real network. A `bandwidth` loses what its queue has no room for.
 */
export type PacketRule =
  /** Nothing gets through. Flapping: cut for so long, whole for so long, from when it came. */
  | { readonly kind: 'cut'; readonly flapping?: { readonly cutMs: number; readonly wholeMs: number } | undefined }
  /** Handshakes and acknowledgements of TCP get through, bytes and closes do not; of other protocols nothing but ARP. */
  | { readonly kind: 'stall' }
  /**
   * Everything arrives later: by `delayMs`, and by what is drawn for the packet. `jitterMs` is how far that spreads: `uniform` from 0 to
   * it, `normal` with it as the standard deviation (never below `delayMs` less thrice that, nor below 0), `pareto` with it as the
   * mean of a long tail. Packets stay in order, unless the rule says that they may not.
   */
  | {
      readonly kind: 'delay';
      readonly delayMs: number;
      readonly jitterMs: number;
      readonly distribution: 'uniform' | 'normal' | 'pareto';
      /** Whether a packet may overtake one that drew a longer delay. */
      readonly mayReorder: boolean;
    }
  /** A token bucket with a queue before it: `burstBytes` at once, `bytesPerSecond` in the long run; what finds the queue full is lost. */
  | {
      readonly kind: 'bandwidth';
      readonly bytesPerSecond: number;
      readonly burstBytes: number;
      readonly queueBytes: number;
    }
  | { readonly kind: 'packet-loss'; readonly share: number }
  | { readonly kind: 'packet-duplication'; readonly share: number }
  /** It arrives up to `byMs` later than it would, so that others overtake it. */
  | { readonly kind: 'packet-reordering'; readonly share: number; readonly byMs: number }
  /**
   * One of its bits is flipped. Of the `payload` of IP: the checksum of TCP or UDP sees each such flip, and the packet is as good as
   * lost. Of the whole `frame`, addresses and checksums of Ethernet and IP included: it may go to nobody.
   */
  | { readonly kind: 'packet-corruption'; readonly share: number; readonly where: 'payload' | 'frame' }
  /** Its payload is changed, and the checksum with it. */
  | { readonly kind: 'packet-garbling'; readonly share: number };

export type PacketRuleKind = PacketRule['kind'];

/**
 * What a rule of links is on packets; null for what only connections have (`reset`, `limit`, `slow-close`). A rule on
 * messages becomes the same one on packets: TCP hides from its users what becomes of packets, but for the time it takes.
 */
export function packetRuleOf(rule: LinkRule): PacketRule | null {
  switch (rule.kind) {
    case 'cut':
    case 'stall':
    case 'packet-garbling':
      return rule;
    case 'delay':
      return { ...rule, mayReorder: false };
    case 'bandwidth':
      return { ...rule, queueBytes: usualQueueBytes };
    case 'packet-loss':
    case 'message-loss':
      return { kind: 'packet-loss', share: rule.share };
    case 'packet-duplication':
    case 'message-duplication':
      return { kind: 'packet-duplication', share: rule.share };
    case 'packet-reordering':
    case 'message-reordering':
      return { kind: 'packet-reordering', share: rule.share, byMs: rule.byMs };
    case 'packet-corruption':
    case 'message-corruption':
      return { kind: 'packet-corruption', share: rule.share, where: 'payload' };
    default:
      return null;
  }
}

/** A narrow link has a short queue before it, or what waits there would be seconds old. */
const usualQueueBytes = 64 * 1024;

type Check = (value: unknown) => string | null;

const number: (holds: (value: number) => boolean, what: string) => Check = (holds, what) => (value) =>
  typeof value === 'number' && Number.isFinite(value) && holds(value) ? null : what;
const positive = number((value) => value > 0, 'has to be above 0');
const atLeastZero = number((value) => value >= 0, 'has to be 0 or more');
const share = number((value) => value >= 0 && value <= 1, 'has to be from 0 to 1');
const oneOf =
  (...words: readonly unknown[]): Check =>
  (value) =>
    words.includes(value) ? null : `has to be ${words.map((word) => JSON.stringify(word)).join(' or ')}`;
const flapping: Check = (value) =>
  value === undefined
    ? null
    : isRecord(value)
      ? firstWrong(value, { cutMs: positive, wholeMs: positive })
      : 'is no pair of times';

const fields: Readonly<Record<PacketRuleKind, Readonly<Record<string, Check>>>> = {
  cut: { flapping },
  stall: {},
  delay: {
    delayMs: atLeastZero,
    jitterMs: atLeastZero,
    distribution: oneOf('uniform', 'normal', 'pareto'),
    mayReorder: oneOf(true, false),
  },
  bandwidth: { bytesPerSecond: positive, burstBytes: positive, queueBytes: atLeastZero },
  'packet-loss': { share },
  'packet-duplication': { share },
  'packet-reordering': { share, byMs: positive },
  'packet-corruption': { share, where: oneOf('payload', 'frame') },
  'packet-garbling': { share },
};

/** @throws RangeError that names the rule, its field, and the value which it cannot have */
export function checkPacketRule(rule: unknown): PacketRule {
  const kind = isRecord(rule) ? rule.kind : undefined;
  if (typeof kind !== 'string' || !Object.hasOwn(fields, kind)) {
    throw new RangeError(`${shown(kind)} is no kind of packet rule: ${Object.keys(fields).join(', ')}.`);
  }
  const { kind: _, ...values } = rule as Readonly<Record<string, unknown>>;
  const wrong = firstWrong(values, fields[kind as PacketRuleKind]);
  if (wrong !== null) {
    throw new RangeError(`The rule "${kind}": ${wrong}.`);
  }
  return rule as PacketRule;
}

function firstWrong(values: Readonly<Record<string, unknown>>, checks: Readonly<Record<string, Check>>): string | null {
  for (const [name, check] of Object.entries(checks)) {
    const wrong = check(values[name]);
    if (wrong !== null) {
      return `${name} ${wrong}, not ${shown(values[name])}`;
    }
  }
  const unknown = Object.keys(values).find((name) => !Object.hasOwn(checks, name));
  return unknown === undefined ? null : `it has no "${unknown}"`;
}

export const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const shown = (value: unknown): string => (JSON.stringify(value) ?? 'nothing').slice(0, 60);
