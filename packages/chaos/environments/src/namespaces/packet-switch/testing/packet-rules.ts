import * as fc from 'fast-check';
import type { PacketRule } from '../packet-rule.ts';

const share = fc.double({ min: 0, max: 1, noNaN: true });
/** Rules that lose nothing and keep the order. */
export const holding = fc.oneof(
  fc.record<PacketRule & { kind: 'delay' }>({
    kind: fc.constant('delay'),
    delayMs: fc.nat(50),
    jitterMs: fc.nat(50),
    distribution: fc.constantFrom('uniform', 'normal', 'pareto'),
    mayReorder: fc.constant(false),
  }),
  fc.constant<PacketRule>({
    kind: 'bandwidth',
    bytesPerSecond: 50_000,
    burstBytes: 2_000,
    queueBytes: Number.MAX_SAFE_INTEGER,
  }),
);
/** Rules that decide each packet by a draw. */
export const drawing = fc.oneof(
  share.map<PacketRule>((value) => ({ kind: 'packet-loss', share: value })),
  share.map<PacketRule>((value) => ({ kind: 'packet-duplication', share: value })),
  share.map<PacketRule>((value) => ({ kind: 'packet-reordering', share: value, byMs: 30 })),
  share.map<PacketRule>((value) => ({ kind: 'packet-corruption', share: value, where: 'payload' })),
  fc.constant<PacketRule>({
    kind: 'delay',
    delayMs: 5,
    jitterMs: 20,
    distribution: 'uniform',
    mayReorder: true,
  }),
);
export const anyRule = fc.oneof(
  holding,
  drawing,
  fc.constant<PacketRule>({ kind: 'stall' }),
  fc.constant<PacketRule>({ kind: 'cut' }),
);
