import {
  faultCatalogue as coreFaults,
  corePlugin,
  type Fault,
  type FaultData,
  type Plugin,
  Registry,
} from '@qflow/core';
import { qflowFaults } from './faults/catalogue.ts';
import { drawLasting } from './generators/permanent-fault.ts';
import { procedures } from './generators/procedures.ts';
import { badLinks, garbling, ofAll, ofOne } from './generators/swarm.ts';
import { everything } from './workloads/everything.ts';
import { flows } from './workloads/flows.ts';
import { locks } from './workloads/locks.ts';
import { mixed } from './workloads/mixed.ts';

export const qflowWorkloads = { everything, flows, locks, mixed } as const;

/** Qflow's plugin without its target, which needs a platform. */
export const qflowParts: Plugin = {
  name: 'qflow',
  faults: qflowFaults,
  workloads: qflowWorkloads,
  generators: { ofOne, ofAll, throughout: [garbling], catchingUp: [badLinks], permanent: [drawLasting], procedures },
};

/** The parts that a scenario of Qflow can name. */
export const qflowRegistry = new Registry([corePlugin, qflowParts]);

export const faultCatalogue: typeof coreFaults & typeof qflowFaults = { ...coreFaults, ...qflowFaults };

/** The fault that this data stands for. @throws Misuse when it is none */
export const faultFrom = (data: FaultData): Fault => qflowRegistry.fault(data);
