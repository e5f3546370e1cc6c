import { agreement, consistentVotes, linearizable, noLostWrites } from '@qflow/checkers';
import { at, crash, experiment, partition, register, seconds } from '@qflow/core';
import { qflow } from '@qflow/targets';

const one = { nodes: { role: 'any', count: 1 } } as const;

/** Ten virtual seconds before the recovery. Search adds nodes, harm and load, which brings it to about 200 operations. */
export const usualWorld = experiment({
  name: 'nodes/usual-world',
  question: 'Does the cluster keep every acknowledged write through a death and a cut?',
  expectation: 'It does.',
  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 14 }),
  baselineMs: seconds(1),
  harmMs: seconds(9),
  timeline: [
    at(seconds(1), crash(one), { lastsMs: seconds(1) }),
    at(seconds(5), partition({ ...one, shape: 'aside' }), { lastsMs: seconds(1) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [linearizable({ budget: { steps: 2e6 } }), agreement(), consistentVotes(), noLostWrites()],
});

export default { target: qflow(), experiments: [usualWorld] };
