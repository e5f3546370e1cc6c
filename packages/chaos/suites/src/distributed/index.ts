import type { Experiment } from '@qflow/core';
import { consensusRobustness } from './consensus-robustness.ts';
import { crdtConflicts } from './crdt-conflicts.ts';
import { eventOrdering } from './event-ordering.ts';
import { gossipReliability } from './gossip-reliability.ts';
import { ipfsStorageReliability } from './ipfs-storage-reliability.ts';
import { libp2pResilience } from './libp2p-resilience.ts';
import { locksExperiment } from './locks.ts';
import { stateConsistency } from './state-consistency.ts';
import { transactionsExperiment } from './transactions.ts';
import { vectorClocks } from './vector-clocks.ts';

/** What a distributed system promises, whatever happens. */
export const distributed: readonly Experiment[] = [
  stateConsistency,
  consensusRobustness,
  eventOrdering,
  vectorClocks,
  crdtConflicts,
  locksExperiment,
  transactionsExperiment,
  libp2pResilience,
  gossipReliability,
  ipfsStorageReliability,
];
