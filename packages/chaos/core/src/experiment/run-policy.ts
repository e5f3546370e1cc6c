import type { Experiment } from './experiment.ts';

/** How a run treats the system, beyond what the experiment states. */
export interface RunPolicy {
  /** Names of the run's own checks: that no node exits by itself, and that service returns. */
  readonly checks: { readonly exits: string; readonly recovery: string };
  /** Service has to last so long to count as steady. A shorter fault window shortens it. */
  readonly steadyMs: number;
  /** An exit ends the run at once. Its check then stands in every result, also where it holds. */
  readonly endsOnExit: boolean;
  /** Failures come with log lines, and a missed recovery is told apart from overload. Otherwise they come with the nodes' progress. */
  readonly diagnosesByRequests: boolean;
}

export const clusterPolicy = {
  checks: { exits: 'stays-up', recovery: 'back-to-steady-state' },
  steadyMs: 5_000,
  endsOnExit: false,
  diagnosesByRequests: false,
} as const satisfies RunPolicy;

export const applicationPolicy = {
  checks: { exits: 'lives', recovery: 'recovers' },
  steadyMs: 3_000,
  endsOnExit: true,
  diagnosesByRequests: true,
} as const satisfies RunPolicy;

export const policyOf = ({ isOfApplication }: Pick<Experiment, 'isOfApplication'>): RunPolicy =>
  isOfApplication === true ? applicationPolicy : clusterPolicy;
