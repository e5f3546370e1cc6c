import { completedOperations } from '@qflow/checkers';
import { at, bandwidth, crash, experiment, type Subject, seconds } from '@qflow/core';
import { bulkWrites } from '../bulk-writes.ts';
import { registerSafety } from '../register-safety.ts';

function backlogOnNarrowLinks(target: Pick<Subject, 'ratePerSecond'>) {
  const { workload, bytesPerSecond } = bulkWrites(target, 100_000);
  const timeline = [
    // Writes take half of a link, so the backlog fills it for about as long as the node was down.
    at(seconds(0.2), bandwidth({ nodes: 'all', bytesPerSecond: 2 * bytesPerSecond })),
    at(seconds(2), crash({ nodes: { role: 'any', count: 1 } }), { lastsMs: seconds(3) }),
  ];
  return { workload, timeline };
}

export const bandwidthExhaustion = experiment({
  name: 'resources/bandwidth-exhaustion',
  question: 'Can nodes still agree while a restarted node catches up over narrow links?',
  expectation: 'The cluster goes on serving, stays linearizable, and the node catches up.',
  about: 'peers',

  cluster: { nodes: 4 },
  ...backlogOnNarrowLinks({}),
  baselineMs: seconds(2),
  harmMs: seconds(9),
  recovery: { withinMs: seconds(20) },
  checks: [...registerSafety(), completedOperations({ atLeast: 100, phase: 'harm' })],
  answeredBy: ['linearizable', 'no-lost-writes'],
  fittedTo: backlogOnNarrowLinks,
});
