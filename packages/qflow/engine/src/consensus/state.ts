import type { Crypto, Digest, NodeIndex } from '@qflow/ports';
import type { EngineConfiguration } from '../configuration.ts';
import { defaultSnapshots, type SnapshotSettings } from '../configuration.ts';
import type { ConsensusRules } from '../rules.ts';
import { toleratedFaults, type ViewBegan } from '../rules.ts';
import type { KeptSnapshot } from '../sync/kept-snapshot.ts';
import { notSyncing, type Syncing } from '../sync/syncing.ts';
import type { Application } from './application.ts';
import type { BlockHeader } from './block.ts';
import type { Certificate, VoteKind } from './certificate.ts';
import { certifiedRoot } from './certified-root.ts';
import { type Applied, Chain, type HeldBlock } from './chain.ts';
import type { Effect } from './effects.ts';
import { firstSchedule, type LeaderSchedule } from './leader-schedule.ts';
import { Mempool } from './mempool.ts';
import type { Outcomes } from './outcomes.ts';
import { genesisBlock, type SealedBlock } from './sealed-block.ts';
import type { Statements } from './statement.ts';
import type { Vote } from './vote.ts';
import type { BaseRecord } from './vote-log.ts';

/** What a node was made with. */
export interface CoreParts<State> {
  readonly configuration: EngineConfiguration;
  readonly application: Application<State>;
  readonly crypto: Crypto;
  readonly rules: ConsensusRules;
  readonly statements: Statements;
  /** What other nodes of this process have executed. */
  readonly outcomes: Outcomes<State> | null;
  /** Whether a client of this node waits for the answer to a request. */
  readonly isAwaited: (request: Uint8Array) => boolean;
  /** From `lowestQuestion`: drawn anew for each life, so that an answer to an earlier one does not count. */
  readonly question: number;
}

/** All that one view has brought so far. Kept until a later view is final. */
export interface Round {
  readonly view: number;
  /** At most one a proposer: who leads depends on what is final, so the rightful one may be known only later. */
  readonly proposals: Map<NodeIndex, Proposal>;
  /** By voter. */
  readonly votes: Readonly<Record<VoteKind, (Vote | undefined)[]>>;
  readonly own: { notarize: Vote | null; nullify: Vote | null; finalize: Vote | null };
  readonly certificates: { notarize: Certificate | null; nullify: Certificate | null; finalize: Certificate | null };
  /** Voters whose share was bad: nothing more of theirs counts in this view. */
  readonly ignored: Set<NodeIndex>;
  /** Voters who contradicted themselves, or seemed to. */
  readonly accused: Set<NodeIndex>;
  /** Who passed on a forged vote: nothing more that they pass on is looked at in this view. */
  slanderers: Set<NodeIndex> | null;
  /** Peers that said in this view that they only observe. */
  observers: Set<NodeIndex> | null;
  whyNullified: 'timeout' | 'suspicion' | null;
}

export interface Proposal {
  readonly block: SealedBlock;
  readonly from: NodeIndex;
  /** `refused` and `accepted` are final; what waits is judged again whenever something changed. */
  verdict: 'waiting' | 'refused' | 'accepted';
  /** When this node voted for it. */
  takenMs: number | null;
}

/** A block that was asked for. */
export interface Wanted {
  readonly digest: Digest;
  from: NodeIndex;
}

/** A proposal of which so far some requests are missing. */
export interface Outlined {
  readonly from: NodeIndex;
  readonly header: BlockHeader;
  readonly digest: Digest;
  /** By their keys: where those that are missing belong in the block. */
  readonly missing: Map<string, number>;
  readonly requests: (Uint8Array | null)[];
  /** Resend ticks that it has waited. */
  ticks: number;
}

/** The whole state of one node's consensus. Changed in place by the files that `step.ts` lists, and by nothing else. */
export interface Core<State> extends CoreParts<State> {
  readonly quorum: number;
  readonly faults: number;
  nowMs: number;
  /** Collects what the step in progress wants done. */
  effects: Effect<State>[];
  /** The message that is being taken in, and who sent it; null while the node makes its own moves. */
  takingIn: { readonly from: NodeIndex; readonly bytes: Uint8Array } | null;
  /** Whether anything happened since the last look that may allow a further move. */
  changed: boolean;

  view: number;
  viewBegan: ViewBegan;
  /** One above the highest view of which a certificate is known. */
  reached: number;
  readonly rounds: Map<number, Round>;
  readonly chain: Chain<State>;
  /** The last finalized block. */
  head: HeldBlock<State>;
  headCertificate: Certificate | null;
  /** Blocks that became final in this step. Their states go when the next one begins. */
  spent: HeldBlock<State>[];
  /** The highest finalize certificate, whose block may still be on its way. */
  decided: Certificate | null;
  decidedBy: NodeIndex;
  /** The highest notarize certificate above the head. */
  notarized: Certificate | null;
  nullified: Certificate | null;
  /** Views notarized since the last look: to vote to finalize where that is allowed. */
  newlyNotarized: number[];
  schedule: LeaderSchedule;
  /** Leaders that the schedule passes over in the current view. */
  passedOver: readonly NodeIndex[];

  /** The nearest missing ancestor of the decided block `tip`. */
  missing: { readonly tip: string; readonly key: string; readonly digest: Digest } | null;

  readonly snapshotSettings: SnapshotSettings;
  /** Snapshots that peers may take, oldest first. */
  readonly kept: KeptSnapshot<State>[];
  /** What has become final since the last block of which a snapshot is due. */
  sinceSnapshot: { blocks: number; bytes: number };
  /** The newest snapshot that is whole on disk: the log need not reach further back. */
  base: BaseRecord | null;
  /** Views up to here are over: what this node said in them may be forgotten, so it says nothing more. */
  silentUpTo: number;
  readonly sync: Syncing;

  readonly mempool: Mempool;
  readonly wanted: Map<string, Wanted>;
  /** Blocks that lack requests which are still on their way, by view and proposer. */
  readonly outlined: Map<string, Outlined>;
  readonly connected: Set<NodeIndex>;
  /** Leaders that let a view time out, and have sent nothing since. */
  readonly silentLeaders: Set<NodeIndex>;
  /** By peer: when it last said that it only observes. */
  readonly observersHeardMs: Map<NodeIndex, number>;
  /** By peer: the view of the last block that it said is final. */
  readonly peerFinalized: number[];

  currentTimeoutMs: number;
  /** Since when work has been pending without a break; null while the node is idle. */
  busySinceMs: number | null;
  /** The view whose timer runs. */
  viewTimer: number | null;
  /** The view whose timer was set last, and when: from then on its leader was waited for. */
  waited: { readonly view: number; readonly sinceMs: number };
  resendTimer: boolean;
  blockTimer: boolean;
  /** When this node last took up a proposal, its own or another's. */
  proposalTakenMs: number;
  /** How long the last final block took from there. */
  finalAfterMs: number;
  /** The same of the block before it. */
  earlierFinalAfterMs: number;
  /** When it became final here. */
  finalizedMs: number;
  /** How long the request in it that waited longest had waited here. */
  waitedMs: number;
  /** Those that it answered and those that it left waiting: as many may wait again in a moment. */
  expectedRequests: number;
  /** Final blocks in a row that left more than a few requests waiting. */
  missedBlocks: number;
  /** When the mempool took its latest request. */
  requestCameMs: number;
  /** Requests of this node's clients that some peer has not been sent. `sentTo`: how many of them each peer was sent. */
  unsent: { readonly requests: Uint8Array[]; bytes: number; ticks: number; readonly sentTo: number[] } | null;
  /** Clients of this node that the last final block answered, and that have not asked again yet. */
  returningClients: number;
  /** What the last resend tick saw. */
  lastTick: { view: number; headView: number };
  /** Rounds of asking whether the peers know the last block, once all is done. */
  settling: number;
  /** How many requests were executed in this step. */
  executedRequests: number;
  /** How many the next block of this node may have. */
  blockRequests: number;
  proposalDue: boolean;
  mayProposeEmpty: boolean;

  /** Set while the node's own votes may be lost: it signs nothing. */
  observing: Observing | null;
  /** Why it has stopped for good. */
  halted: string | null;
}

export interface Observing {
  /** By peer: the view that it has proved to be in. */
  readonly reports: Map<NodeIndex, number>;
  /** Once a quorum reported: a view above this one has to be final first. */
  untilView: number | null;
}

export function createCore<State>(parts: CoreParts<State>): Core<State> {
  const { configuration, crypto, rules } = parts;
  const executed = parts.outcomes?.genesis ?? executeGenesis(parts);
  if (parts.outcomes !== null) {
    parts.outcomes.genesis = executed;
  }
  const sealed = genesisBlock(crypto.hash, executed.stateRoot);
  const head: HeldBlock<State> = { sealed, executed, unsound: false, keys: [], finalizedBy: null };
  return {
    ...parts,
    quorum: rules.quorum(configuration.validators),
    faults: toleratedFaults(configuration.validators),
    nowMs: 0,
    effects: [],
    takingIn: null,
    changed: false,
    view: 1,
    viewBegan: 'started',
    reached: 1,
    rounds: new Map(),
    chain: new Chain(head),
    head,
    headCertificate: null,
    spent: [],
    decided: null,
    decidedBy: configuration.self,
    notarized: null,
    nullified: null,
    newlyNotarized: [],
    schedule: executed.schedule,
    passedOver: [],
    missing: null,
    snapshotSettings: configuration.snapshots ?? defaultSnapshots,
    kept: [],
    sinceSnapshot: { blocks: 0, bytes: 0 },
    base: null,
    silentUpTo: 0,
    sync: notSyncing(),
    mempool: new Mempool(configuration.limits),
    wanted: new Map(),
    outlined: new Map(),
    connected: new Set(),
    silentLeaders: new Set(),
    observersHeardMs: new Map(),
    busySinceMs: null,
    peerFinalized: Array.from({ length: configuration.validators }, () => 0),
    currentTimeoutMs: configuration.timing.viewTimeoutMs,
    viewTimer: null,
    waited: { view: 0, sinceMs: 0 },
    resendTimer: false,
    blockTimer: false,
    proposalTakenMs: Number.NEGATIVE_INFINITY,
    finalAfterMs: 0,
    earlierFinalAfterMs: 0,
    finalizedMs: Number.NEGATIVE_INFINITY,
    waitedMs: 0,
    expectedRequests: 0,
    missedBlocks: 0,
    requestCameMs: Number.NEGATIVE_INFINITY,
    unsent: null,
    returningClients: 0,
    lastTick: { view: 0, headView: -1 },
    settling: 0,
    executedRequests: 0,
    blockRequests: configuration.limits.requestsPerBlock,
    proposalDue: false,
    mayProposeEmpty: false,
    observing: null,
    halted: null,
  };
}

function executeGenesis<State>({ application, configuration, crypto }: CoreParts<State>): Applied<State> {
  const origin = { view: 0, parentView: 0, height: 0, proposer: 0 };
  const genesis = application.execute(application.genesis(), origin, []);
  const schedule = firstSchedule(configuration.validators);
  return { ...genesis, stateRoot: certifiedRoot(crypto.hash, schedule, genesis.stateRoot), schedule };
}

export function roundOf<State>(core: Core<State>, view: number): Round {
  const found = core.rounds.get(view);
  if (found !== undefined) {
    return found;
  }
  const round: Round = {
    view,
    proposals: new Map(),
    votes: { notarize: [], nullify: [], finalize: [] },
    own: { notarize: null, nullify: null, finalize: null },
    certificates: { notarize: null, nullify: null, finalize: null },
    ignored: new Set(),
    accused: new Set(),
    slanderers: null,
    observers: null,
    whyNullified: null,
  };
  core.rounds.set(view, round);
  return round;
}
