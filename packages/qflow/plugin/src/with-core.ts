// The core's tables and functions with Qflow's parts filled in, for tests and benchmarks that run without a registry.

import * as core from '@qflow/core';
import * as z from 'zod';
import { qflowFaults } from './faults/catalogue.ts';
import { qflowRegistry } from './parts.ts';

export const faultCatalogue: typeof core.faultCatalogue & typeof qflowFaults = {
  ...core.faultCatalogue,
  ...qflowFaults,
};

type Schema = (typeof faultCatalogue)[keyof typeof faultCatalogue]['schema'];
const schemas = Object.values(faultCatalogue).map(({ schema }) => schema) as [Schema, ...Schema[]];
const faultDataSchema = z.discriminatedUnion('kind', schemas);

/** The fault that this data stands for. @throws z.ZodError when it is none */
export function faultFrom(data: core.FaultData): core.Fault {
  const checked = faultDataSchema.parse(data);
  return faultCatalogue[checked.kind].make(checked as never);
}

type OptionalRegistry<Request> = Omit<Request, 'registry'> & { readonly registry?: core.Registry };

/** The experiment with this configuration in place of its own. */
export const configured: typeof core.configured = (experiment, configuration, registry = qflowRegistry) =>
  core.configured(experiment, configuration, registry);

/** Generates the scenario of a seed. */
export const draw = (request: OptionalRegistry<core.DrawRequest>): core.RunConfiguration =>
  core.draw({ registry: qflowRegistry, ...request });

/** Coverage-guided search over generated scenarios. */
export class Search extends core.Search {
  constructor(request: OptionalRegistry<core.SearchRequest>) {
    super({ registry: qflowRegistry, ...request });
  }
}
