import type { Experiment } from '@qflow/core';
import { byzantine } from './byzantine/index.ts';
import { distributed } from './distributed/index.ts';
import { network } from './network/index.ts';
import { nodes } from './nodes/index.ts';
import { resources } from './resources/index.ts';

/** The experiments that need only operations and faults which any system can offer, suite by suite. */
export const commonExperiments: readonly Experiment[] = [
  ...nodes,
  ...network,
  ...resources,
  ...distributed,
  ...byzantine,
];

export * from './checks/index.ts';
export * as loads from './loads.ts';
export { registerSafety } from './register-safety.ts';
export { requestsHeld, slowRequests, slowRequestsExtension, slowRequestsSchema } from './slow-requests.ts';
export { briefPause, type Faults, failovers } from './timelines.ts';
