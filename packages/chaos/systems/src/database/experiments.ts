import { at, corruptFiles, crash, type Experiment, experiment, type Fault, partition, seconds } from '@qflow/core';
import type { loads } from '@qflow/suites';
import { loadFor, WRITTEN_VALUE } from '../experiments/storage/suite.ts';
import { LEAD, PROMOTE } from './options.ts';
import { failover, operatorStep } from './steps.ts';

const follower = { role: 'follower', count: 1 } as const;

/** The experiments that a target's operator steps make possible. */
export function stepExperiments(steps: readonly string[], nodes: number, target: loads.Promising): Experiment[] {
  const common = {
    ...loadFor(target),
    expectation: 'Every acknowledged write is there in the end.',
    cluster: { nodes },
    harmMs: seconds(4),
    recovery: { withinMs: seconds(30) },
  };
  const thenLeads = (fault: Fault) => [
    at(seconds(1), fault, { label: 'restarted', lastsMs: 100 }),
    at(seconds(3), operatorStep({ step: LEAD, nodes: { sameAs: 'restarted' } }), { lastsMs: 100 }),
  ];
  const promotion = () => [
    experiment({
      ...common,
      name: 'nodes/promotion',
      question: 'Does a promoted standby have every write that the killed primary acknowledged?',
      timeline: [at(seconds(1), failover({ nodes: 'leader' }), { lastsMs: 500 })],
    }),
    experiment({
      ...common,
      name: 'network/promotion',
      question: 'Does a promoted standby have the writes that the primary acknowledged while it was cut off?',
      // Both end together: a link that came back first would deliver the writes.
      timeline: [
        at(seconds(0.5), partition({ nodes: 'leader', shape: 'aside' }), { label: 'primary' }),
        at(seconds(3), failover({ nodes: { sameAs: 'primary' } })),
      ],
    }),
  ];
  const transfer = () => [
    experiment({
      ...common,
      name: 'nodes/restarted-leader',
      question: 'Does a follower that was killed have every acknowledged write once it leads?',
      timeline: thenLeads(crash({ nodes: follower })),
    }),
    experiment({
      ...common,
      name: 'storage/corrupted-leader',
      question: 'Does a follower with a flipped bit in its data have every acknowledged write once it leads?',
      onlyIfNamed: true,
      timeline: thenLeads(corruptFiles({ nodes: follower, match: WRITTEN_VALUE })),
    }),
  ];
  return [...(steps.includes(PROMOTE) ? promotion() : []), ...(steps.includes(LEAD) ? transfer() : [])];
}
