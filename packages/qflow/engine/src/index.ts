export { blockBounds, type KeepAnswer, type ReadAnswer, type ReadFailure } from './blocks/block.ts';
export { cidOf, readCid } from './blocks/cid.ts';
export { blocksFolder } from './blocks/disk.ts';
export { type BlockMessage, blockMessageCodec } from './blocks/message.ts';
export type { PinnedBlock } from './blocks/pin.ts';
export { joinBytes } from './codec/bytes.ts';
export type { Codec } from './codec/codec.ts';
export { decode, decodeOrNull, encode } from './codec/codec.ts';
export { Malformed, orMalformed, unlessMalformed } from './codec/malformed.ts';
export type {
  BlockSettings,
  BroadcastSettings,
  DocumentSettings,
  EngineConfiguration,
  Limits,
  SnapshotSettings,
  Timing,
} from './configuration.ts';
export {
  defaultBlocks,
  defaultBroadcast,
  defaultDocuments,
  defaultLimits,
  defaultSnapshots,
  defaultTiming,
} from './configuration.ts';
export type { BlockHeader } from './consensus/block.ts';
export type { Certificate, VoteKind } from './consensus/certificate.ts';
export { type Message, messageCodec } from './consensus/messages.ts';
export { type SealedBlock, seal } from './consensus/sealed-block.ts';
export { joined, signVote } from './consensus/signatures.ts';
export { statementBytes } from './consensus/statement.ts';
export type { Vote } from './consensus/vote.ts';
export { consensusLogName, initializeLog } from './consensus/vote-log.ts';
export type {
  BlockCopies,
  BlocksView,
  BroadcastView,
  CreateNode,
  DeliveredEvent,
  DocumentsView,
  FlowsView,
  Node,
  NodeStatus,
  SeatsReport,
  SeatsView,
} from './contract.ts';
export { type DocumentAnswer, type DocumentChange, type DocumentEntry, documentBounds } from './documents/document.ts';
export { initializeMember } from './epochs/begin.ts';
export type { Checkpoint } from './epochs/checkpoint.ts';
export { claimedEnd } from './epochs/claimed-end.ts';
export { closingsMessage, epochOfMessage, framed, tellsClosings, unframed } from './epochs/frame.ts';
export { createMember, type Member } from './epochs/member.ts';
export { writeClosings } from './epochs/messages.ts';
export type { Seating } from './epochs/seating.ts';
export { logNameIn } from './epochs/storage.ts';
export { followEpochs } from './epochs/succession.ts';
export { broadcastBounds, type PublishAnswer } from './events/event.ts';
export { type ExecutionStatus, executionIdPattern, executionStatuses } from './flows/execution.ts';
export type { Flow } from './flows/flow.ts';
export { type LegShare, legMessageCodec } from './flows/leg-message.ts';
export { FlowMalformed, parseFlow } from './flows/parse-flow.ts';
export type { Answer, AnswerProof, DoubtReason, FailureReason } from './ledger/answer.ts';
export { signRequest } from './ledger/client-signature.ts';
export { createLedger } from './ledger/ledger.ts';
export { type Verified, verifyAnswer } from './ledger/proof.ts';
export {
  type Control,
  controls,
  type LockOperation,
  type Operation,
  type RegisterChange,
  type RegisterContent,
  type RegisterOperation,
  type Request,
  type Result,
  type Seen,
} from './ledger/request.ts';
export { decodeRequest, encodeRequest, lockBounds, requestBounds, transactionBounds } from './ledger/request-codec.ts';
export { messageName } from './message-name.ts';
export { createNode } from './node.ts';
export { restoreLedger } from './restore/restore.ts';
export { type HostRules, type Rules, soundRules, toleratedFaults } from './rules.ts';
export { type Approval, approvalBytes, approve } from './seats/approval.ts';
export type { Change, Seat, Seats } from './seats/seat.ts';
export { tally } from './tally.ts';
