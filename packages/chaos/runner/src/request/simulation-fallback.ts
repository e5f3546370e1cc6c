import type { Environment } from '@qflow/core';
import type { RunRequest } from './request.ts';

/** The simulation for experiments that a starved host leaves without a verdict. An environment that the user has named stands. */
export const simulationFallbackOf = ({ isEnvironmentNamed, elsewhere }: RunRequest): Environment | undefined =>
  isEnvironmentNamed ? undefined : elsewhere.find(({ name }) => name === 'simulation');
