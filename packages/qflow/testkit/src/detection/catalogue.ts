import type { Detection } from './detection.ts';

/** Leaders that propose at once look for a parent before the block of the view before is final everywhere. */
const eager = { blockIntervalMs: 0 };

/**
 * Nodes act while what others said is still on its way, as on machines that have other work. Over the links that the simulated
 * world has otherwise, all nodes know everything within a millisecond or two, and what is broken seldom shows.
 */
const distant = { delayMs: 25, jitterMs: 5 };

/** For every experiment the broken node that it must catch. */
export const detections: readonly Detection[] = [
  {
    experiment: 'nodes/leader-failure',
    brokenNode: 'parent-certificate-ignored',
    by: ['agreement', 'linearizable', 'no-lost-writes'],
    leastShare: 0.75,
    timing: eager,
  },
  {
    experiment: 'nodes/leader-failure',
    brokenNode: 'parent-certificate-ignored',
    by: ['agreement', 'linearizable', 'no-lost-writes'],
    leastShare: 0.75,
    timing: eager,
    // Where messages overtake each other a node may see the second chain first, and make it final before it notices.
    links: { delayMs: 5, jitterMs: 20, loss: 0.1, reorder: 0.9 },
    where: ['simulation'],
  },
  {
    experiment: 'nodes/multiple-failures',
    brokenNode: 'acknowledges-before-quorum',
    by: ['linearizable', 'no-lost-writes'],
    leastShare: 0.75,
    trustsNodes: true,
    links: distant,
  },
  {
    experiment: 'nodes/recovery-and-rejoin',
    brokenNode: 'votes-not-durable',
    by: ['consistent-votes'],
    leastShare: 0.75,
    // A leader whose parent block was not final yet proposes as soon as it is back, before it hears from anyone: something
    // else in the same view, unless it knows its vote.
    timing: eager,
    // Near enough that the others are a snapshot ahead when a node comes back.
    links: { delayMs: 10 },
  },
  {
    experiment: 'nodes/cascading-failures',
    brokenNode: 'acknowledges-without-quorum',
    by: ['refuses-without-quorum', 'linearizable', 'no-lost-writes'],
    leastShare: 0.75,
    trustsNodes: true,
  },
  {
    experiment: 'nodes/failure-during-consensus',
    brokenNode: 'stores-after-sending',
    by: ['consistent-votes', 'agreement'],
    leastShare: 0.5,
  },
  {
    experiment: 'nodes/partial-failure',
    brokenNode: 'trusts-late-heartbeats',
    by: ['gives-up-silent-leaders', 'routed-around', 'degrades-at-most'],
    leastShare: 0.75,
  },
  {
    experiment: 'nodes/random-failures-under-load',
    brokenNode: 'replays-after-restart',
    by: ['linearizable', 'no-lost-writes'],
    leastShare: 0.75,
    links: distant,
  },
  {
    experiment: 'nodes/recovery-time-analysis',
    brokenNode: 'waits-for-time-out',
    by: ['recovery-times', 'suspects-lost-leaders'],
    leastShare: 0.75,
    where: ['simulation'],
  },
  {
    // This experiment keeps a leader down for a whole time-out. A fast machine ends a plain restart before the time-out is over.
    experiment: 'nodes/recovery-time-analysis',
    brokenNode: 'waits-for-time-out',
    // A busy machine could fail the check of times without the bug.
    by: ['suspects-lost-leaders'],
    leastShare: 0.75,
    where: ['processes'],
  },
  {
    experiment: 'nodes/recovery-time-analysis',
    brokenNode: 'executors-not-replaced',
    by: ['recovery-times'],
    leastShare: 0.75,
    where: ['simulation'],
  },
  {
    experiment: 'nodes/failure-during-state-sync',
    brokenNode: 'half-snapshot-taken',
    by: ['agreement'],
    leastShare: 0.75,
  },
  {
    experiment: 'nodes/single-failure',
    brokenNode: 'results-in-memory-only',
    by: ['flows-complete', 'flows-end'],
    leastShare: 0.75,
  },
  {
    experiment: 'nodes/single-failure',
    brokenNode: 'effects-committed-twice',
    by: ['exactly-once', 'effects-once'],
    leastShare: 0.75,
    links: distant,
  },
  {
    experiment: 'network/split-brain',
    brokenNode: 'acknowledges-without-quorum',
    by: ['refuses-without-quorum', 'linearizable', 'no-lost-writes'],
    leastShare: 0.75,
    trustsNodes: true,
  },
  {
    experiment: 'network/asymmetric-partition',
    brokenNode: 'trusts-late-heartbeats',
    by: ['gives-up-silent-leaders', 'serves-within-tolerance', 'recovered'],
    leastShare: 0.75,
    // As long as the nodes' own transport takes on a machine.
    transport: { silenceDetectedMs: 3_000 },
    // On processes nodes/partial-failure catches it by the same check, and sooner.
    where: ['simulation'],
  },
  {
    experiment: 'network/intermittent-connectivity',
    brokenNode: 'carries-out-twice',
    by: ['linearizable', 'no-lost-writes'],
    leastShare: 0.75,
  },
  {
    experiment: 'network/partition-during-consensus',
    brokenNode: 'finalize-after-timeout',
    by: ['agreement', 'linearizable', 'no-lost-writes', 'consistent-votes'],
    leastShare: 0.75,
  },
  {
    experiment: 'network/latency-spikes',
    brokenNode: 'timeout-never-grows',
    by: ['patience-grows', 'serves-within-tolerance'],
    leastShare: 0.75,
  },
  {
    experiment: 'network/packet-loss',
    brokenNode: 'carries-out-twice',
    by: ['linearizable', 'no-lost-writes'],
    leastShare: 0.75,
  },
  {
    experiment: 'network/byzantine-behaviour',
    brokenNode: 'certificates-checked-late',
    by: ['tampered-messages-refused', 'agreement'],
    leastShare: 0.75,
  },
  {
    experiment: 'network/congestion',
    brokenNode: 'one-queue-for-all',
    by: ['consensus-not-starved', 'queues-bounded'],
    leastShare: 0.75,
  },
  {
    experiment: 'network/multi-region-partition',
    brokenNode: 'acknowledges-without-quorum',
    by: ['refuses-without-quorum', 'linearizable', 'no-lost-writes'],
    leastShare: 0.75,
    trustsNodes: true,
  },
  {
    experiment: 'network/healing-and-reconciliation',
    brokenNode: 'smaller-side-dropped',
    by: ['documents-merged', 'convergence'],
    leastShare: 0.75,
  },
  {
    experiment: 'distributed/transactions',
    brokenNode: 'reads-not-validated',
    by: ['list-append', 'bank'],
    leastShare: 0.75,
  },
  {
    experiment: 'distributed/locks',
    brokenNode: 'tokens-not-checked',
    by: ['fencing'],
    leastShare: 0.75,
  },
  {
    // The client finds the balance sufficient before its transfer is ordered; after, only the versions tell.
    experiment: 'byzantine/double-spending',
    brokenNode: 'reads-not-validated',
    by: ['spent-once', 'bank'],
    leastShare: 0.75,
  },
  {
    experiment: 'byzantine/equivocation',
    brokenNode: 'double-vote',
    by: ['consistent-votes', 'agreement'],
    leastShare: 0.75,
  },
  {
    experiment: 'distributed/state-consistency',
    brokenNode: 'reads-own-state',
    by: ['linearizable'],
    leastShare: 0.75,
    trustsNodes: true,
  },
  {
    experiment: 'distributed/consensus-robustness',
    brokenNode: 'double-vote',
    by: ['consistent-votes', 'agreement'],
    leastShare: 0.75,
  },
  {
    experiment: 'byzantine/threshold-signatures',
    brokenNode: 'shares-unverified',
    by: ['liars-found-out', 'no-false-accusation'],
    leastShare: 0.75,
  },
  {
    experiment: 'byzantine/forged-messages',
    brokenNode: 'believes-the-name',
    by: ['tampered-messages-refused', 'no-false-accusation'],
    leastShare: 0.75,
  },
  {
    experiment: 'byzantine/forged-messages',
    brokenNode: 'clients-unverified',
    by: ['tampered-messages-refused', 'linearizable'],
    leastShare: 0.75,
  },
  {
    experiment: 'byzantine/incorrect-results',
    brokenNode: 'legs-unverified',
    by: ['true-results', 'effects-once'],
    leastShare: 0.75,
  },
  {
    experiment: 'byzantine/containment',
    brokenNode: 'evidence-without-effect',
    by: ['quarantine-holds', 'degrades-at-most'],
    leastShare: 0.75,
  },
  {
    experiment: 'byzantine/sybil',
    brokenNode: 'counts-every-key',
    by: ['only-seats-count'],
    leastShare: 0.75,
    where: ['processes'],
  },
  {
    experiment: 'byzantine/history-rewriting',
    brokenNode: 'any-epoch-will-do',
    by: ['one-history'],
    leastShare: 0.75,
  },
  {
    experiment: 'byzantine/eclipse',
    brokenNode: 'dials-what-peers-say',
    by: ['tampered-messages-refused', 'finds-the-others'],
    leastShare: 0.75,
  },
  {
    experiment: 'byzantine/stalling',
    brokenNode: 'waits-for-all',
    by: ['certifies-without-stallers', 'serves-within-tolerance'],
    leastShare: 0.75,
  },
  {
    experiment: 'resources/thread-pool-exhaustion',
    brokenNode: 'steps-without-bulkhead',
    by: ['steps-bounded', 'flows-end', 'flows-complete'],
    leastShare: 0.75,
  },
  {
    experiment: 'resources/wasm-limits',
    brokenNode: 'limits-between-steps',
    by: ['ends-at-limits'],
    leastShare: 0.75,
  },
  {
    experiment: 'distributed/crdt-conflicts',
    brokenNode: 'latest-by-wall-clock',
    by: ['replaced-for-good'],
    leastShare: 0.75,
  },
  {
    experiment: 'resources/storage-exhaustion',
    brokenNode: 'ignores-full-disk',
    by: ['silent-while-full'],
    leastShare: 0.75,
  },
  {
    experiment: 'resources/descriptor-exhaustion',
    brokenNode: 'falls-without-files',
    by: ['nodes-survive'],
    leastShare: 0.75,
    // Simulated nodes have no limit of open files that could be lowered.
    where: ['processes'],
  },
  {
    experiment: 'resources/memory-exhaustion',
    brokenNode: 'mempool-without-bound',
    by: ['nodes-survive', 'sheds-in-time'],
    leastShare: 0.75,
    where: ['processes'],
  },
  {
    experiment: 'resources/cpu-exhaustion',
    brokenNode: 'steps-on-the-event-loop',
    by: ['steps-step-back', 'consensus-not-starved'],
    leastShare: 0.75,
    where: ['processes'],
  },
  {
    experiment: 'resources/connection-pool-exhaustion',
    brokenNode: 'strangers-keep-peers-out',
    by: ['peers-come-back', 'serves-those-connected'],
    leastShare: 0.75,
    where: ['processes'],
  },
  {
    experiment: 'resources/gradual-degradation',
    brokenNode: 'health-is-constant',
    by: ['warns-first'],
    leastShare: 0.75,
    where: ['processes'],
  },
  {
    experiment: 'resources/recovery-and-cleanup',
    brokenNode: 'keeps-a-handle',
    by: ['no-trend'],
    leastShare: 0.75,
    where: ['processes'],
  },
  {
    experiment: 'distributed/event-ordering',
    brokenNode: 'delivers-on-arrival',
    by: ['causal-order'],
    leastShare: 0.75,
  },
  {
    experiment: 'distributed/gossip-reliability',
    brokenNode: 'tells-the-same-two',
    by: ['delivered-in-time'],
    leastShare: 0.75,
  },
  {
    experiment: 'distributed/libp2p-resilience',
    brokenNode: 'never-asks-for-life',
    by: ['notices-dead-peers'],
    leastShare: 0.75,
  },
  {
    experiment: 'distributed/ipfs-storage-reliability',
    brokenNode: 'serves-unhashed',
    by: ['blocks-true'],
    leastShare: 0.75,
  },
  {
    experiment: 'resources/bandwidth-exhaustion',
    brokenNode: 'one-queue-for-all',
    by: ['consensus-not-starved', 'queues-bounded'],
    leastShare: 0.75,
  },
  {
    experiment: 'distributed/vector-clocks',
    brokenNode: 'clock-not-persisted',
    by: ['clocks-match-causes'],
    leastShare: 0.75,
  },
];
