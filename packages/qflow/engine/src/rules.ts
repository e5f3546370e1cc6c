/**
 * The rules of the engine that a broken node replaces, one at a time, to show that an experiment notices.
 * Every rule is a function or a value that the engine really consults; `soundRules` is the engine as it ships.
 */
export interface Rules {
  readonly consensus: ConsensusRules;
  readonly flows: FlowRules;
  readonly ledger: LedgerRules;
  readonly network: NetworkRules;
  readonly documents: DocumentRules;
  readonly broadcast: BroadcastRules;
  readonly blocks: BlockRules;
  readonly host: HostRules;
  readonly epochs: EpochRules;
}

/** Consulted where who sits may change. */
export interface EpochRules {
  /**
   * Whether a quorum has to sign who sits where before a node looks for its peers there; or, never in a sound engine, the word of one
   * peer will do.
   */
  readonly seatsNeedQuorum: boolean;

  /**
   * Whether a node without a disk begins with the epoch that it was told to trust, so that older keys are worth nothing; or, never in a
   * sound engine, with the first one.
   */
  readonly keepsToCheckpoint: boolean;

  /** Whether a validator that was replaced refuses writes, which would reach no other node. */
  readonly refusesWhenRemoved: boolean;
}

/** Consulted by whoever runs the node on a machine. */
export interface HostRules {
  /**
   * Whether requests that wait have a bound in memory, and new work is refused while that runs out; or, never in a sound
   * engine, all are taken, and what is left is looked at once, when the node starts.
   */
  readonly boundsWork: boolean;

  /** Whether a node says that something runs out before it refuses anything for it. */
  readonly warns: boolean;

  /**
   * Where steps compute: in threads of their own, which step back where processor time is scarce; or, never in a sound engine,
   * in the one that votes and answers.
   */
  readonly runsSteps: 'apart' | 'where-it-serves';

  /** Whether nothing is left of a client who has gone; or, never in a sound engine, a file stays open for each who said nothing. */
  readonly forgetsClients: boolean;

  /** Whether an overloaded node still lists and unpins files. */
  readonly unpinsWhenFull: boolean;
}

export interface BroadcastRules {
  /** Whether a node delivers an event only after all that came before it, of whichever node; else, after those of its own sender. */
  readonly waitsForCauses: boolean;

  /** Whether a restarted node goes on with the vector clock that it had; else with an empty one. */
  readonly clockSurvives: boolean;

  /** Which of its peers a node tells what is new, and compares with: all; or, never in a sound engine, always the same few. */
  tells(peers: readonly number[], self: number): readonly number[];
}

export interface BlockRules {
  /**
   * Whether a node hashes a block whenever it reads or receives it, so that a bad one counts as missing; or, never in a sound
   * engine, takes what its disk and its peers give it.
   */
  readonly checksContent: boolean;
}

export interface DocumentRules {
  /**
   * What is kept where two replicas of a document have different changes: those of both, however many changes either
   * has; or, never in a sound engine, those of one of them alone.
   */
  keeps(changes: { readonly own: number; readonly theirs: number }): 'both' | 'own' | 'theirs';

  /**
   * Which of two changes of an entry is the later one: that of whoever knew of the other; or, never in a sound engine, that
   * of whoever had the later time on the wall.
   */
  readonly laterBy: 'knowledge' | 'wall-clock';
}

/** Consulted by whoever makes the node's network port. */
export interface NetworkRules {
  /**
   * Whether each class of traffic has a bounded queue of its own to each peer, so that consensus waits for no bulk; or,
   * never in a sound engine, all share one that has no bound.
   */
  readonly separatesTraffic: boolean;

  /**
   * Whether a connection from outside that has said the least makes room for the next, so that peers get in however many wait; or,
   * never in a sound engine, whoever came first stays.
   */
  readonly prefersWhoSpeaks: boolean;

  /**
   * Whether a peer that is silent is asked for a sign of life, and given up when it gives none; or, never in a sound engine,
   * taken for alive as long as its connection is open.
   */
  readonly asksForLife: boolean;
}

export interface LedgerRules {
  /** Whether a request that comes again, over another node or a link that was made anew, is answered and not carried out again. */
  readonly carriesOutOnce: boolean;

  /** Whether a request in the name of a client that is a key is taken only with the signature of that client. */
  readonly checksClients: boolean;

  /** Whether a transaction is carried out only while everything that its client has read is as it was. */
  readonly validatesReads: boolean;

  /**
   * Whether a read takes its place among the writes, so that it sees the latest; or, never in a sound engine, is answered
   * from what the node that was asked has.
   */
  readonly ordersReads: boolean;

  /** Whether a guarded write is carried out only under the token of the lock's present holder. */
  readonly checksTokens: boolean;

  /**
   * Whether a seat in quarantine leads no more, runs no steps, and is heard in consensus alone; or, never in a sound engine, goes on
   * as before, and only the ledger says what it did.
   */
  readonly actsOnEvidence: boolean;

  /**
   * Whether an approval counts with the key of the seat that it names alone; or, never in a sound engine, also with any key that
   * signed its request.
   */
  readonly onlySeatsApprove: boolean;
}

export interface FlowRules {
  /** Whether the ledger takes a leg only at the checkpoint that it starts from, so that a second submission does nothing. */
  readonly commitsOnce: boolean;

  /** Whether the ledger takes a leg only with the signature of f + 1 executors. */
  readonly verifiesLegs: boolean;

  /**
   * Who hands in a leg that f + 1 attested, and when: whoever can, at once; or, never in a sound engine, one of them some
   * day, while the others take it for done.
   */
  readonly handsIn: 'at-once' | 'by-one-some-day';

  /**
   * Whether the steps of each owner have a bounded part of what runs and waits, at each node and in the cluster, so that
   * nobody keeps the others waiting; or, never in a sound engine, all share one queue that has no bound. Consulted by
   * whoever makes the node's port for steps, too.
   */
  readonly separatesOwners: boolean;

  /** Whether a step is held to its own limits while it runs; or, never in a sound engine, looked at between steps alone. */
  readonly limitsRunningSteps: boolean;

  /** Whether another executor begins when one of those whose turn it is has lost its links, or has had its time. */
  takesOver(why: 'suspicion' | 'timeout' | 'disagreement'): boolean;
}

export interface ConsensusRules {
  /** How many shares certify. Any two quorums share an honest node, also when f nodes lie. */
  quorum(validators: number): number;

  /** Whether what a quorum says is certified at once; or, never in a sound engine, when every validator has said it. */
  readonly certifiesAtQuorum: boolean;

  /** Whether votes are stored and synced before they are sent, so that a restarted node knows what it signed. */
  readonly votesAreDurable: boolean;

  /** Whether a node may vote for a block: once a view, and not after it gave the view up. */
  mayNotarize(cast: { readonly notarized: boolean; readonly nullified: boolean }): boolean;

  /** Whether a node may vote to finalize a notarized view: not when it, or a quorum, gave the view up. */
  mayFinalize(known: { readonly nullified: boolean; readonly nullifiedByQuorum: boolean }): boolean;

  /** Whether a voter takes a block's parent: a certificate notarizes it, and the views since are certified null. */
  isJustified(known: { readonly parentCertified: boolean; readonly gapNullified: boolean }): boolean;

  /** Whether a leader builds on the highest notarized block, given how its view began; else on the last finalized one. */
  extendsNotarized(viewBegan: ViewBegan): boolean;

  /** Whether a vote counts for nobody but who sent it; or, never in a sound engine, for whom it names. */
  readonly votesAreTheirSenders: boolean;

  /** When a certificate from a peer is checked: before anything is done about it; or, never in a sound engine, after. */
  readonly verifiesCertificates: 'before-use' | 'after-use';

  /**
   * Whether what shares combine to has to hold, and whoever spoiled it is named and left out; or, never in a sound engine, it
   * is taken as it comes.
   */
  readonly verifiesCombined: boolean;

  /** Whether a piece of a snapshot is taken from a peer: only when it proves itself under the certified state root. */
  takesPiece(known: { readonly proved: boolean }): boolean;

  /** Whether a snapshot becomes the state: when all of it is there, and comes to the certified state root. */
  takesSnapshot(known: { readonly complete: boolean; readonly proved: boolean }): boolean;

  /** Whether a log that is made shorter keeps the votes of views that are not final yet. */
  readonly votesSurviveCompaction: boolean;

  /**
   * When a client gets its answer: once its block is final; or, never in a sound engine, once its node executed it,
   * be it always or only while too few peers are linked to make anything final.
   */
  readonly answersWhen: 'finalized' | 'submitted' | 'quorum-lost';

  /** Whether what a step wants durable is so before the messages that depend on it leave. */
  readonly storesBeforeSending: boolean;

  /**
   * What a node does when its disk refuses a write: it holds still and tries again; or, never in a sound engine, goes on as
   * if it were stored, or ends with an error that nobody expects.
   */
  readonly whenDiskRefuses: 'waits' | 'goes-on' | 'ends';

  /** Whether a node gives the view up once its leader had its time: whether or not the leader's link is up. */
  givesUp(leader: { readonly connected: boolean }): boolean;

  /** Whether the timeout for leaders grows while views fail, so that a slow network is given the time that it takes. */
  readonly timeoutGrows: boolean;

  /** Whether a silent leader, or a lost link to it, is reason enough to give the view up, before its leader had its time. */
  readonly suspectsLostLeaders: boolean;

  /** Whether a node that lost its vote log causes the views that it waits for, when no client does. */
  readonly rejoinsWhenIdle: boolean;

  /** Whether readiness goes by votes and progress; or, never in a sound engine, by open links alone. */
  readonly countsOnlyVoters: boolean;

  /** Which requests a restarted node submits: none, or (never in a sound engine) anew those that its log says are done. */
  readonly resubmits: 'nothing' | 'answered';
}

/** How a node came into its view: through a certified block, through a view given up, or over several views at once. */
export type ViewBegan = 'notarized' | 'nullified' | 'synced' | 'started';

/** Nodes that may fail in any way: ⌊(n − 1)/3⌋. */
export const toleratedFaults = (validators: number): number => Math.floor((validators - 1) / 3);

/** The engine as it ships. */
export const soundRules: Rules = {
  flows: {
    commitsOnce: true,
    verifiesLegs: true,
    handsIn: 'at-once',
    separatesOwners: true,
    limitsRunningSteps: true,
    takesOver: () => true,
  },
  ledger: {
    carriesOutOnce: true,
    checksClients: true,
    validatesReads: true,
    ordersReads: true,
    checksTokens: true,
    actsOnEvidence: true,
    onlySeatsApprove: true,
  },
  network: {
    separatesTraffic: true,
    prefersWhoSpeaks: true,
    asksForLife: true,
  },
  documents: {
    keeps: () => 'both',
    laterBy: 'knowledge',
  },
  broadcast: {
    waitsForCauses: true,
    clockSurvives: true,
    tells: (peers) => peers,
  },
  blocks: {
    checksContent: true,
  },
  host: {
    boundsWork: true,
    warns: true,
    runsSteps: 'apart',
    forgetsClients: true,
    unpinsWhenFull: true,
  },
  epochs: {
    seatsNeedQuorum: true,
    keepsToCheckpoint: true,
    refusesWhenRemoved: true,
  },
  consensus: {
    quorum: (validators) => validators - toleratedFaults(validators),
    certifiesAtQuorum: true,
    votesAreDurable: true,
    mayNotarize: ({ notarized, nullified }) => !notarized && !nullified,
    mayFinalize: ({ nullified, nullifiedByQuorum }) => !nullified && !nullifiedByQuorum,
    isJustified: ({ parentCertified, gapNullified }) => parentCertified && gapNullified,
    extendsNotarized: () => true,
    votesAreTheirSenders: true,
    verifiesCertificates: 'before-use',
    verifiesCombined: true,
    takesPiece: ({ proved }) => proved,
    takesSnapshot: ({ complete, proved }) => complete && proved,
    votesSurviveCompaction: true,
    answersWhen: 'finalized',
    storesBeforeSending: true,
    whenDiskRefuses: 'waits',
    givesUp: () => true,
    timeoutGrows: true,
    suspectsLostLeaders: true,
    rejoinsWhenIdle: true,
    countsOnlyVoters: true,
    resubmits: 'nothing',
  },
};
