import { type Metric, meanTimeOf } from '@qflow/core';

const meanOfEvents = (name: string, definition: string, ifNone: string): Metric => ({
  name,
  unit: 'ms',
  definition,
  measure: ({ nodeEvents }) =>
    meanTimeOf(
      nodeEvents.flatMap(({ event, value }) => (event === name ? [(value as { tookMs: number }).tookMs] : [])),
      ifNone,
    ),
});

/** The two parts of a restart: the kubelet's, and the system's own. */
export const restartMetrics: readonly Metric[] = [
  meanOfEvents(
    'kubelet-back-off',
    'Mean time from SIGKILL until the kubelet runs the container again.',
    'no container was killed',
  ),
  meanOfEvents(
    'start-to-ready',
    "Mean time from a container's start until it is ready: the system's own part of a restart.",
    'no container was started',
  ),
];
