import type { Experiment } from '@qflow/core';
import { asymmetricPartition } from './asymmetric-partition.ts';
import { byzantineBehaviour } from './byzantine-behaviour.ts';
import { congestion } from './congestion.ts';
import { healingAndReconciliation } from './healing-and-reconciliation.ts';
import { intermittentConnectivity } from './intermittent-connectivity.ts';
import { latencySpikes } from './latency-spikes.ts';
import { multiRegionPartition } from './multi-region-partition.ts';
import { packetLossExperiment } from './packet-loss.ts';
import { partitionDuringConsensus } from './partition-during-consensus.ts';
import { splitBrain } from './split-brain.ts';

/** What happens when the network between nodes fails. */
export const network: readonly Experiment[] = [
  splitBrain,
  asymmetricPartition,
  intermittentConnectivity,
  partitionDuringConsensus,
  latencySpikes,
  packetLossExperiment,
  congestion,
  multiRegionPartition,
  healingAndReconciliation,
  byzantineBehaviour,
];
