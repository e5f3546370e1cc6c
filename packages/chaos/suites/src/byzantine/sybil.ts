import { at, pause, seconds, sybils } from '@qflow/core';
import { byzantineExperiment } from '../byzantine-parts.ts';
import { finalizesOnlyWithQuorum } from '../checks/chain.ts';

const MOST_STRANGERS = 16;

export const sybil = byzantineExperiment({
  name: 'byzantine/sybil',
  question: 'Can an attacker with many identities get a say in the cluster?',
  expectation: 'Only members count: without a quorum of them nothing becomes final, however many strangers there are.',
  beyondTolerance: 'strangers could show their say only where the members have no quorum',
  answeredBy: ['finalizes-only-with-quorum'],

  of({ byzantine, few, rest, stepMs, tolerance }) {
    const members = [...few, ...rest, ...byzantine.names];
    const count = Math.min(MOST_STRANGERS, 2 * members.length);
    return {
      harmMs: 2 * stepMs + seconds(1),
      timeline: [
        at(200, sybils({ nodes: 'all', count }), { lastsMs: 2 * stepMs }),
        at(stepMs / 2, pause({ nodes: { names: members.slice(-tolerance - 1) } }), { lastsMs: stepMs }),
      ],
      ownChecks: [finalizesOnlyWithQuorum({ tolerance })],
    };
  },
});
