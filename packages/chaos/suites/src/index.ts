import type { Experiment } from '@qflow/core';
import { equivocation } from './byzantine/equivocation.ts';
import { byzantine } from './byzantine/index.ts';
import { distributed } from './distributed/index.ts';
import { transactionsExperiment } from './distributed/transactions.ts';
import { network } from './network/index.ts';
import { splitBrain } from './network/split-brain.ts';
import { nodes } from './nodes/index.ts';
import { multipleFailures } from './nodes/multiple-failures.ts';
import { resources } from './resources/index.ts';
import { storageExhaustion } from './resources/storage-exhaustion.ts';

export { anythingAtOnce } from './worlds/everything.ts';

/** Every experiment that ships, suite by suite. */
export const experimentCatalogue: readonly Experiment[] = [
  ...nodes,
  ...network,
  ...resources,
  ...distributed,
  ...byzantine,
];

/** Of every suite one, which a first run takes: about a minute in all on real processes. */
export const quickSet: readonly Experiment[] = [
  multipleFailures,
  splitBrain,
  storageExhaustion,
  transactionsExperiment,
  equivocation,
];
export * from './checks/index.ts';
