import { completedOperations } from '@qflow/checkers';
import { at, bandwidth, experiment, type Subject, seconds } from '@qflow/core';
import { bulkWrites } from '../bulk-writes.ts';
import { registerSafety } from '../register-safety.ts';

function fullLinks(target: Pick<Subject, 'ratePerSecond'>) {
  const { workload, bytesPerSecond } = bulkWrites(target, 256_000);
  return {
    workload,
    timeline: [at(seconds(0.2), bandwidth({ nodes: 'all', bytesPerSecond }), { lastsMs: seconds(14) })],
  };
}

export const congestion = experiment({
  name: 'network/congestion',
  question: 'Can nodes still agree over narrow links that are full of bulk data?',
  expectation: 'Writes take all of a link. The cluster goes on serving, and stays linearizable.',
  about: 'peers',

  cluster: { nodes: 4 },
  ...fullLinks({}),
  baselineMs: seconds(2),
  harmMs: seconds(15),
  recovery: { withinMs: seconds(20) },
  checks: [...registerSafety(), completedOperations({ atLeast: 100, phase: 'harm' })],
  answeredBy: ['linearizable', 'no-lost-writes'],
  fittedTo: fullLinks,
});
