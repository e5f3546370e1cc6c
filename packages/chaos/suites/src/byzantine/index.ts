import type { Experiment } from '@qflow/core';
import { containment } from './containment.ts';
import { doubleSpending } from './double-spending.ts';
import { eclipse } from './eclipse.ts';
import { equivocation } from './equivocation.ts';
import { forgedMessages } from './forged-messages.ts';
import { historyRewriting } from './history-rewriting.ts';
import { incorrectResults } from './incorrect-results.ts';
import { stalling } from './stalling.ts';
import { sybil } from './sybil.ts';
import { thresholdSignatures } from './threshold-signatures.ts';

/** What nodes can do that lie. */
export const byzantine: readonly Experiment[] = [
  equivocation,
  thresholdSignatures,
  stalling,
  doubleSpending,
  forgedMessages,
  incorrectResults,
  containment,
  sybil,
  eclipse,
  historyRewriting,
];
