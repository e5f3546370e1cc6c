export {
  blockBounds,
  type KeepAnswer,
  type KeepFailure,
  type ReadAnswer,
  type ReadFailure,
} from './blocks/block.ts';
export { cidOf, readCid } from './blocks/cid.ts';
export { blocksFolder } from './blocks/disk.ts';
export { type BlockMessage, blockMessageCodec } from './blocks/message.ts';
export type { Pin, PinnedBlock } from './blocks/pin.ts';
export { joinBytes } from './codec/bytes.ts';
export type { Codec, ValueOf } from './codec/codec.ts';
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
export type { Application, Executed, Position } from './consensus/application.ts';
export type { Block, BlockHeader } from './consensus/block.ts';
export type { Certificate, VoteKind } from './consensus/certificate.ts';
export { type Message, messageCodec, type Status } from './consensus/messages.ts';
export { headerDigest, type SealedBlock, seal } from './consensus/sealed-block.ts';
export { joined, signVote, voteHolds } from './consensus/signatures.ts';
export { statementBytes } from './consensus/statement.ts';
export type { Vote } from './consensus/vote.ts';
export { consensusLogName, initializeLog } from './consensus/vote-log.ts';
export type {
  BlockCopies,
  BlocksView,
  BroadcastView,
  CreateNode,
  DeliveredEvent,
  DocumentReport,
  DocumentSummary,
  DocumentsView,
  ExecutionReport,
  ExecutionSummary,
  FlowSummary,
  FlowsView,
  Node,
  NodeStatus,
  PinSummary,
  SeatsReport,
  SeatsView,
} from './contract.ts';
export {
  type DocumentAnswer,
  type DocumentChange,
  type DocumentEntry,
  type DocumentFailure,
  documentBounds,
} from './documents/document.ts';
export { initializeMember } from './epochs/begin.ts';
export type { Base, Checkpoint } from './epochs/checkpoint.ts';
export { claimedEnd } from './epochs/claimed-end.ts';
export { closingsMessage, epochOfMessage, framed, tellsClosings, unframed } from './epochs/frame.ts';
export { createMember, type Member, type Membership } from './epochs/member.ts';
export { writeClosings } from './epochs/messages.ts';
export type { Seating } from './epochs/seating.ts';
export { logNameIn } from './epochs/storage.ts';
export { followEpochs } from './epochs/succession.ts';
export { broadcastBounds, type PublishAnswer } from './events/event.ts';
export {
  type Cursor,
  type Execution,
  type ExecutionStatus,
  executionIdPattern,
  executionStatuses,
  type LogLine,
} from './flows/execution.ts';
export type { Condition, Flow, Step, StepType } from './flows/flow.ts';
export { executionBounds, flowBounds } from './flows/flow-bounds.ts';
export { type LegShare, legMessageCodec } from './flows/leg-message.ts';
export { FlowMalformed, type FlowProblem, parseFlow } from './flows/parse-flow.ts';
export type { Answer, AnswerProof, DoubtReason, FailureReason } from './ledger/answer.ts';
export { clientNameOf } from './ledger/client-name.ts';
export { signRequest } from './ledger/client-signature.ts';
export type { Effect } from './ledger/effect.ts';
export { executionIdOf } from './ledger/flow-operation.ts';
export { createLedger, type LedgerLimits } from './ledger/ledger.ts';
export { proveResult, type Verified, verifyAnswer } from './ledger/proof.ts';
export {
  type Control,
  controls,
  type Guard,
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
export type { Register, Remembered } from './ledger/sections.ts';
export { type BlockResults, decodeState, encodeState, type LedgerState, lookUp, stateRoot } from './ledger/state.ts';
export { messageName } from './message-name.ts';
export { createNode } from './node.ts';
export { restoreLedger } from './restore/restore.ts';
export {
  type BlockRules,
  type BroadcastRules,
  type ConsensusRules,
  type DocumentRules,
  type EpochRules,
  type FlowRules,
  type HostRules,
  type NetworkRules,
  type Rules,
  soundRules,
  toleratedFaults,
  type ViewBegan,
} from './rules.ts';
export { type Approval, approvalBytes, approve } from './seats/approval.ts';
export type { Change, Seat, Seats } from './seats/seat.ts';
export { tally } from './tally.ts';
