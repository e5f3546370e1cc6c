import { faultCatalogue } from '../faults/catalogue.ts';
import { metricCatalogue } from '../metrics/catalogue.ts';
import { workloads } from '../workloads/catalogue.ts';
import { generalChecks } from './general-checks.ts';
import type { Plugin } from './plugin.ts';
import { Registry } from './registry.ts';

/** The parts that fit any system. */
export const corePlugin: Plugin = {
  name: 'core',
  faults: faultCatalogue,
  workloads,
  checks: generalChecks,
  metrics: metricCatalogue,
};

export const coreRegistry = new Registry([corePlugin]);
