export { type Draw, drawsOf, drawsOfConnections } from './draws.ts';
export { drawLatency } from './latency.ts';
export {
  type CallRule,
  callRuleKinds,
  checkLinkRule,
  type Flapping,
  isBlocking,
  isCut,
  isOfPackets,
  type Latency,
  type LinkRule,
  type PacketRule,
  spares,
} from './link-rule.ts';
export { createRandom } from './random.ts';
export { retransmissionsMs } from './retransmission.ts';
export { strikes, unharmed, withFlippedBit } from './strike.ts';
export { TokenBucket } from './token-bucket.ts';
