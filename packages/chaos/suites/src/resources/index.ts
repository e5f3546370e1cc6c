import type { Experiment } from '@qflow/core';
import { bandwidthExhaustion } from './bandwidth-exhaustion.ts';
import { connectionPoolExhaustion } from './connection-pool-exhaustion.ts';
import { cpuExhaustion } from './cpu-exhaustion.ts';
import { descriptorExhaustion } from './descriptor-exhaustion.ts';
import { gradualDegradation } from './gradual-degradation.ts';
import { memoryExhaustion } from './memory-exhaustion.ts';
import { recoveryAndCleanup } from './recovery-and-cleanup.ts';
import { storageExhaustion } from './storage-exhaustion.ts';
import { threadPoolExhaustion } from './thread-pool-exhaustion.ts';

/** What happens when a resource runs out. */
export const resources: readonly Experiment[] = [
  storageExhaustion,
  descriptorExhaustion,
  memoryExhaustion,
  cpuExhaustion,
  connectionPoolExhaustion,
  bandwidthExhaustion,
  gradualDegradation,
  recoveryAndCleanup,
  threadPoolExhaustion,
];
