// The core's tables and functions with Qflow's parts filled in. Earlier releases export them in this form.

import * as core from '@qflow/core';
import * as z from 'zod';
import { qflowCapabilities } from './extension.ts';
import { qflowFaults } from './faults/catalogue.ts';
import { qflowRegistry, qflowWorkloads } from './parts.ts';

export const harms: readonly core.Harm[] = [...core.harms, ...qflowCapabilities];
export const lastingHarms = harms.filter((harm): harm is core.LastingHarm => 'level' in harm);
export const capabilities: readonly core.Capability[] = harms.map(({ name }) => name);
export const harmNamed = (name: string): core.Harm | undefined => core.harmNamed(name, qflowCapabilities);
export const harming: typeof core.harming = (parts) => core.harming({ added: qflowCapabilities, ...parts });

export const workloadCatalogue: typeof core.workloadCatalogue & typeof qflowWorkloads = {
  ...core.workloadCatalogue,
  ...qflowWorkloads,
};
export const faultCatalogue: typeof core.faultCatalogue & typeof qflowFaults = {
  ...core.faultCatalogue,
  ...qflowFaults,
};

type Schema = (typeof faultCatalogue)[keyof typeof faultCatalogue]['schema'];
const schemas = Object.values(faultCatalogue).map(({ schema }) => schema) as [Schema, ...Schema[]];
export const faultDataSchema: z.ZodDiscriminatedUnion<[Schema, ...Schema[]], 'kind'> = z.discriminatedUnion(
  'kind',
  schemas,
);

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
