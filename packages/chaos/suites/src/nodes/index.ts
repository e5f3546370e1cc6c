import type { Experiment } from '@qflow/core';
import { cascadingFailures } from './cascading-failures.ts';
import { failureDuringConsensus } from './failure-during-consensus.ts';
import { failureDuringStateSync } from './failure-during-state-sync.ts';
import { leaderFailure } from './leader-failure.ts';
import { multipleFailures } from './multiple-failures.ts';
import { partialFailure } from './partial-failure.ts';
import { randomFailuresUnderLoad } from './random-failures-under-load.ts';
import { recoveryAndRejoin } from './recovery-and-rejoin.ts';
import { recoveryTimeAnalysis } from './recovery-time-analysis.ts';
import { singleFailure } from './single-failure.ts';

/** What happens when nodes fail. */
export const nodes: readonly Experiment[] = [
  singleFailure,
  leaderFailure,
  multipleFailures,
  recoveryAndRejoin,
  cascadingFailures,
  failureDuringConsensus,
  failureDuringStateSync,
  partialFailure,
  randomFailuresUnderLoad,
  recoveryTimeAnalysis,
];
