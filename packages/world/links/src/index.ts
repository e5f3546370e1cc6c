export { type Draw, drawsOf, drawsOfConnections } from './draws.ts';
export { drawLatency } from './latency.ts';
export {
  type Bandwidth,
  type CallRule,
  callRuleKinds,
  checkLinkRule,
  type Flapping,
  isBlocking,
  isCut,
  isOfPackets,
  type Latency,
  type LinkRule,
  type OfMessages,
  type PacketLoss,
  type PacketRule,
  spares,
} from './link-rule.ts';
export { createRandom } from './random.ts';
export { retransmissionsMs } from './retransmission.ts';
export { type Strike, type StrikingRule, strikes, unharmed, withFlippedBit } from './strike.ts';
export { TokenBucket } from './token-bucket.ts';
