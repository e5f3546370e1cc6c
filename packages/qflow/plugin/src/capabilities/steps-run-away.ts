import type { Harm } from '@qflow/core';

/** Flows whose steps have to be ended, handed in by a stranger. */
export const stepsRunAway = {
  name: 'steps.run-away',
  command: 'requests to the APIs of the nodes that start flows of another owner; undone by aborting them',
  undone: 'start no more such flows, and abort those under way',
  left: (owner) => `flows of ${owner} are started, or under way`,
} as const satisfies Harm;
