import type { Ports } from '@qflow/ports';
import type { KeepAnswer, ReadAnswer } from './blocks/block.ts';
import type { EngineConfiguration } from './configuration.ts';
import type { DocumentAnswer, DocumentChange, DocumentEntry } from './documents/document.ts';
import type { PublishAnswer } from './events/event.ts';
import type { FlowEntry } from './flows/entries.ts';
import type { Execution, ExecutionStatus } from './flows/execution.ts';
import type { Flow } from './flows/flow.ts';
import type { Answer } from './ledger/answer.ts';
import type { Request } from './ledger/request.ts';
import type { Rules } from './rules.ts';
import type { Change } from './seats/seat.ts';

/** A running validator, as its host sees it. */
export interface Node {
  /**
   * Orders a request through consensus and calls `answer` at most once, in a later turn or this one.
   * A request already answered is answered again from the table. `withdraw` ends the wait, not the request.
   */
  submit(request: Request, answer: (answer: Answer) => void): { withdraw(): void };

  status(): NodeStatus;

  /** Flows and executions as of this node's last final block: no proof, no round. For one, ask by `read-execution`. */
  readonly flows: FlowsView;

  /** Shared documents, as this node has them: they are read and changed here, whoever else is reached. */
  readonly documents: DocumentsView;

  /** Causal broadcast, as this node has it. */
  readonly broadcast: BroadcastView;

  /** Content by its identifier, which f + 1 nodes keep. */
  readonly blocks: BlocksView;

  /** Who sits among the validators, and what is proposed about it, as of this node's last final block. */
  readonly seats: SeatsView;

  /** Stops timers and closes the network and the logs. Nothing is emitted or answered afterwards. */
  stop(): void;
}

export interface NodeStatus {
  /** The generation of validators. */
  readonly epoch: number;
  readonly view: number;
  /** The last view for a request that comes now and may wait for half a minute. */
  readonly expiresAfterView: number;
  readonly finalized: {
    readonly view: number;
    readonly height: number;
    readonly digest: string;
    readonly stateRoot: string;
  };
  /** The proposer of the view in progress. */
  readonly leader: number;
  readonly connected: readonly number[];
  /** How many of the connected nodes vote, this one included. */
  readonly voters: number;
  /** Why the node is not ready, for operators; empty when it is. */
  readonly reasons: readonly string[];
  /** Whether enough voters are connected for anything to be decided. */
  readonly reachesQuorum: boolean;
  readonly pendingRequests: number;
  /** `observing`: its vote log was lost, so it signs nothing until it is safe to. `failing`: its disk refuses writes, or it has halted. `removed`: another node has replaced it. */
  readonly condition: 'voting' | 'observing' | 'failing' | 'removed';
}

/** Replicas of all documents. Every change that any node acknowledged gets to every node that is reached some day. */
export interface DocumentsView {
  /** In the order of their names. */
  list(): readonly DocumentSummary[];
  /** Null when this node has no such document. */
  read(name: string): DocumentReport | null;
  /**
   * Changes entries, all at once; a document comes into being with its first entry. Answers at most once, in a later turn
   * or this one: `ok` once it is durable here. @throws Malformed with the path of what is out of `documentBounds`
   */
  update(document: string, changes: readonly DocumentChange[], answer: (answer: DocumentAnswer) => void): void;
  /**
   * Names all changes that are here, of all documents, in hex: equal on nodes that have the same. Null until every
   * connected peer is known to have the same.
   */
  settled(): string | null;
}

/** Events that every node delivers once, each after all that its publisher's node had delivered before. */
export interface BroadcastView {
  /**
   * Answers at most once, in a later turn or this one: `ok` once the event is durable here.
   * @throws Malformed when the text is out of `broadcastBounds`
   */
  publish(payload: string, answer: (answer: PublishAnswer) => void): void;
  /** What was delivered here after that place (0: from the beginning), in this order. `atMost` up to `broadcastBounds.read`. */
  delivered(
    after: number,
    atMost: number,
  ): {
    /** Events before this place are kept no more. */
    readonly oldest: number;
    readonly events: readonly DeliveredEvent[];
  };
  /** Names all that was delivered here, in hex: equal on nodes that have the same. Null until every connected peer is known to. */
  settled(): string | null;
}

/** Blocks of bytes, named by their SHA-256 as IPFS names them. */
export interface BlocksView {
  /**
   * Answers at most once, in a later turn: `ok` once f + 1 nodes have the block on their disks. It stays as long as a pin names
   * it, and for a while without one. @throws Malformed when it has more than `blockBounds.bytes`
   */
  put(content: Uint8Array, answer: (answer: KeepAnswer) => void): void;
  /**
   * Gets a block from here or from a peer, and hashes it either way. Answers at most once, in a later turn or this one.
   * @param cid of any version and codec. @throws Malformed when it is none, or is of another hash function
   */
  read(cid: string, answer: (answer: ReadAnswer) => void): void;
  /** What has to be kept, in the order of identifiers. */
  pins(): { readonly height: number; readonly pins: readonly PinSummary[] };
  copies(): BlockCopies;
}

export interface SeatsView {
  report(): SeatsReport;
}

export interface SeatsReport {
  readonly height: number;
  readonly epoch: number;
  /** How many seats have to approve a change. */
  readonly needed: number;
  /** In their order. */
  readonly seats: readonly {
    readonly seat: number;
    /** Since its holder was shown to lie. `evidence` names what showed it, in hex. */
    readonly quarantine: { readonly sinceView: number; readonly evidence: string } | null;
  }[];
  /** Oldest first. */
  readonly proposals: readonly {
    /** In hex. */
    readonly id: string;
    readonly change: Change;
    /** The first is the seat that proposed it. */
    readonly approvals: readonly number[];
    readonly sinceView: number;
  }[];
}

export interface PinSummary {
  readonly cid: string;
  /** With all that it leads to. */
  readonly blocks: number;
  readonly bytes: number;
}

/** The blocks of one node. */
export interface BlockCopies {
  readonly held: number;
  /** Pinned blocks that it is to hold, and does not have yet. */
  readonly missing: number;
  /** Those of them that no node has any more. */
  readonly lost: number;
}

export interface DeliveredEvent {
  /** From 1 on, and this node's alone: others may deliver what was published at the same time in another order. */
  readonly place: number;
  /** The same on every node. */
  readonly id: string;
  /** The node that published it, */
  readonly sender: number;
  /** and that node's name in clocks: another one once it has lost its disk. */
  readonly writer: string;
  /** Of each writer, how many events came before this one or are it. */
  readonly clock: Readonly<Record<string, number>>;
  readonly payload: string;
}

export interface DocumentSummary {
  readonly name: string;
  readonly entries: number;
  /** What it takes as one update, at most. */
  readonly bytes: number;
}

export interface DocumentReport {
  readonly name: string;
  /** In the order of their fields' UTF-16 code units. */
  readonly entries: readonly DocumentEntry[];
  /** Of these entries. In hex. */
  readonly digest: string;
}

/** Each answer says of which height it is. */
export interface FlowsView {
  /** In the order of their identifiers. */
  list(): { readonly height: number; readonly flows: readonly FlowSummary[] };
  /** @param version the one created last where left out; null when there is no such flow or version */
  flow(id: string, version?: string): { readonly height: number; readonly flow: Flow } | null;
  /** In the order of their identifiers; those that ended long ago are forgotten. */
  executions(of?: { readonly flow?: string; readonly status?: ExecutionStatus }): {
    readonly height: number;
    readonly executions: readonly ExecutionSummary[];
  };
  execution(id: string): ExecutionReport | null;
  /** A checkpoint's canonical bytes by its content identifier; null when this node keeps it no more. */
  checkpoint(cid: string): Uint8Array | null;
  /** How many executions have steps to run, at once or after a backoff: what the cluster still does when nobody asks it. */
  underWay(): number;
}

export type FlowSummary = FlowEntry;

export interface ExecutionSummary {
  readonly id: string;
  readonly flow: string;
  readonly version: string;
  readonly status: ExecutionStatus;
  readonly leg: number;
  readonly stepsTaken: number;
  /** Milliseconds since 1970, as whoever started it says. */
  readonly startedAtMs: number;
}

export interface ExecutionReport {
  readonly height: number;
  readonly execution: Execution;
  /** Content identifiers (CID version 1, raw, SHA-256) of the last checkpoints, oldest first; the last is the present one. */
  readonly checkpoints: readonly string[];
}

/**
 * What a node emits on its trace, each before the message that depends on it leaves. Digests are lower-case hex. After the first epoch,
 * each value also has its `epoch`.
 *
 * | event | value |
 * |---|---|
 * | `started` | `{view, height, condition}` |
 * | `view-entered` | `{view, leader, why: 'notarized' \| 'nullified' \| 'synced' \| 'started'}` |
 * | `proposed` | `{view, height, digest, requests}`: made, not yet sent. `proposal-half-sent`: sent to half of the peers |
 * | `vote` | `{kind, view, digest}`: stored, not yet sent |
 * | `certificate` | `{kind, view, digest}`: first seen, whether combined here or received |
 * | `finalized` | `{height, view, digest, stateRoot, proposer}`: one for each block, in order of height; also for the block of a snapshot, taken from peers or found on disk at the start, with the state root of what it really came to |
 * | `view-change` | `{view, from, to, why: 'timeout' \| 'suspicion'}` |
 * | `peer-connected`, `peer-disconnected` | `{peer}` |
 * | `quorum-lost`, `quorum-reached` | `{connected, needed}`: whether as many peers are connected as a decision takes |
 * | `leader-skipped`, `leader-returned` | `{leader, view}` |
 * | `evidence` | `{kind, view, accused, digests}`: two votes that `accused` signed, and that no honest node casts together; heard here, or one of them by another node |
 * | `bad-message` | `{from, reason, message?}`: refused, and `from` is to blame, since no honest node says it. `message` names it where it was refused as it came; a bad share shows when it is combined |
 * | `catch-up` | `{from, to, peer}` |
 * | `snapshot-begun`, `snapshot-taken` | `{height, pieces}`, `{height, pieces, bytes}`: the state after that block is being written, is whole on disk |
 * | `snapshot-failed` | `{height, code}`: the disk refused it, or the shorter log that it allows; the next one is tried again |
 * | `log-compacted` | `{height}`: the log holds only what came after that block, and the votes that still matter |
 * | `sync-started` | `{height, peer}`: the peer offers the state after that block, since the blocks asked for are gone |
 * | `sync-planned` | `{height, have, of, peer}`: its manifest is verified and stored; so many of its pieces are here already |
 * | `chunk` | `{index, of, pieces, peer}`: so many more pieces of the state are verified and stored; with them `index` of `of` |
 * | `bad-chunk` | `{index, of, peer}`: refused, after `index` of `of` pieces; the peer is asked for no more. Both null for a manifest |
 * | `sync-resumed` | `{height, have, of}`: begun in an earlier life, goes on from the pieces on disk |
 * | `sync-abandoned` | `{height, have, of, reason}`: another snapshot is asked for; the pieces are used again where it has the same |
 * | `sync-finished` | `{height, pieces}`; `finalized` of that block follows, with the state root of what was put together |
 * | `log-set-aside` | `{log, offset, keptAs}`: a log was damaged; it is kept for people under that name, and nothing in it is used |
 * | `observing`, `voting` | `{untilView}`, `{view}` |
 * | `storage-failed` | `{code, log?}`: the disk refuses a write; until it takes it, the node says and takes in nothing. `log` is `documents`, `broadcast` or `blocks` where those alone are concerned |
 * | `storage-recovered` | `{log?}`: the disk has taken it, and the node goes on |
 * | `halted` | `{reason}`: this node has stopped for good: more than f validators are faulty, or its log is from a program that computes otherwise |
 * | `flow-created` | `{flow, version, retired?, height}`: `retired` names the version that made room |
 * | `execution-started` | `{execution, flow, version, height}` |
 * | `step-started` | `{execution, step, attempt}`: here, by this executor |
 * | `step-finished` | `{execution, step, attempt, outcome, message?, which?, used?}`: here; `message` is for people, `which` limit it came to, having `used` so much |
 * | `attested` | `{execution, leg, claim, digest, steps}`: signed, not yet sent |
 * | `leg-sent` | `{execution, leg}`: a certified leg, handed in here and sent to every peer |
 * | `step-reassigned` | `{execution, step, from, to, why: 'suspicion' \| 'timeout' \| 'disagreement'}`: `to` is this node, and begins |
 * | `leg-committed` | `{execution, leg, steps, claim, height}` |
 * | `applied` | `{id, height}`: one for each effect; id = execution/step/attempt/index, the step as `checkpoint.place.step`: a loop comes by again |
 * | `effect-refused` | `{id, why: 'mismatch' \| 'no room', height}`: the register did not hold what was expected, or would hold too much: nothing was changed |
 * | `execution-ended` | `{execution, status, height}` |
 * | `execution-paused`, `execution-resumed` | `{execution, height}` |
 * | `retry-waiting` | `{execution, step, attempt, delayMs}`: this executor waits before it tries again |
 * | `document-updated` | `{document, updates, changes}`: so many updates made here, durable; with them it has so many changes |
 * | `document-received` | `{document, from, changes}`: something new of a peer, merged |
 * | `documents-merged` | `{peer, documents}`: all that a peer had and this node lacked is merged, in so many documents |
 * | `document-refused` | `{document, from, reason}`: not what it should be; nothing of it is merged |
 * | `replica` | `{document, delivered, digest}`: what a document has become here; `delivered` names the set of its changes, `digest` its content |
 * | `documents-compacted` | `{documents, bytes}`: the log holds the documents alone, no longer how they came to be |
 * | `events-delivered` | `{place, ofPeers}`: broadcast events are delivered here, and durable, up to this place; so many of them came from peers |
 * | `events-caught-up` | `{peer, events}`: all that a peer had delivered and this node lacked is here |
 * | `events-missed` | `{peer, after}`: the peer no longer keeps what came after that place, and this node goes on after the gap |
 * | `event-refused` | `{from, reason}`: no sound node says it |
 * | `events-compacted` | `{place, kept}`: the log holds the last events alone |
 * | `block-damaged` | `{cid}`: what is on this disk is not that block; it counts as missing |
 * | `block-lost` | `{cid}`: it is pinned, and every other node is linked and has none either |
 * | `bad-block` | `{cid, from}`: a peer gave something else for it |
 * | `blocks-collected` | `{blocks}`: so many that no pin named were taken from this disk |
 * | `requests-forged` | `{requests}`: so many with a wrong signature were handed in here so far; told at most once a second |
 * | `seat-quarantined` | `{seat, view, evidence, height}`: its holder was shown to lie; `evidence` names by what |
 * | `seat-released` | `{seat, view, height}`: n − f seats approved it |
 * | `change-approved` | `{seat, by, approvals, needed, height}`: seat `by` approves a change of `seat` |
 * | `epoch-closed` | `{epoch, seat, view, height}`: n − f seats approved who sits there next |
| `epoch-begun` | `{epoch, height, digest, hasState}`: the node goes on from that block; without its state it takes that from its peers |
| `seat-lost` | `{epoch}`: somebody else has this node's seat from that epoch on |
 * | `steps-waiting` | `{steps}`: the sandbox has so many of them, running and waiting: 8, 16, 32, … for the first time |
 * | `steps-busy` | `{execution, step}`: the bulkhead of the sandbox refused it for now |
 *
 * Disagreement of executors is `evidence` of kind `results`, with `execution` and `leg` instead of `view`.
 * What a node reads from its log at its start was told in the life before, and is not told again.
 *
 * A log that is damaged in its middle is set aside: the node signs nothing until no lost vote can matter, and takes the
 * state from its peers.
 *
 * @throws StorageFailed
 * @throws StorageCorrupt when a log is damaged and there are no peers
 */
export type CreateNode = (ports: Ports, configuration: EngineConfiguration, rules?: Rules) => Node;
