import { at, crash, seconds, twin } from '@qflow/core';
import { byzantineExperiment } from '../byzantine-parts.ts';

export const eclipse = byzantineExperiment({
  name: 'byzantine/eclipse',
  question: 'Can Byzantine nodes eclipse a restarted node that reaches only them?',
  expectation: 'It finalises nothing that the others lack. Once its links are whole it finds them, and catches up.',
  beyondTolerance: 'the eclipsed node is cut off besides the Byzantine nodes',
  answeredBy: ['agreement', 'recovered'],

  of({ byzantine, few, stepMs }) {
    const eclipsed = few.slice(0, 1);
    const fault = twin({ nodes: byzantine, divisions: [{ peers: eclipsed, apart: true }] });
    return {
      harmMs: 2 * stepMs + seconds(1),
      timeline: [
        at(200, fault, { lastsMs: 2 * stepMs }),
        at(stepMs / 2, crash({ nodes: { names: eclipsed } }), { lastsMs: 500 }),
      ],
    };
  },
});
