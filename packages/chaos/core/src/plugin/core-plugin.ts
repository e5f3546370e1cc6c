import { faultCatalogue } from '../faults/catalogue.ts';
import { workloadCatalogue } from '../workloads/catalogue.ts';
import type { Plugin } from './plugin.ts';

/** The parts that fit any system. */
export const corePlugin: Plugin = { name: 'core', faults: faultCatalogue, workloads: workloadCatalogue };
