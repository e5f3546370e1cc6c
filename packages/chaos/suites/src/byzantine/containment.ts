import { at, garble, seconds, withhold } from '@qflow/core';
import { byzantineExperiment, equivocating } from '../byzantine-parts.ts';
import { bothHalvesSigned } from '../checks/both-halves-signed.ts';
import { excludesAccused } from '../checks/chain.ts';

export const containment = byzantineExperiment({
  name: 'byzantine/containment',
  question: 'Do the others contain nodes that lie together in every way they can?',
  expectation:
    'They agree, go on, and accuse no honest node. Where the system promises it, they exclude the Byzantine nodes.',
  beyondTolerance: 'the twins cut honest nodes off, which must not cost safety',
  answeredBy: ['agreement', 'both-halves-signed'],

  of(cast) {
    const { byzantine: nodes, few, rest, stepMs, promises: { exclusionMs } = {} } = cast;
    const { fault, lastsMs } = equivocating(cast);
    const laterMs = lastsMs + seconds(1);
    return {
      harmMs: laterMs + Math.max(stepMs, exclusionMs ?? 0) + 500,
      timeline: [
        at(300, fault, { lastsMs }),
        at(laterMs, garble({ nodes, peers: rest }), { lastsMs: stepMs }),
        at(laterMs, withhold({ nodes, peers: few }), { lastsMs: stepMs }),
      ],
      ownChecks: [
        bothHalvesSigned(),
        ...(exclusionMs === undefined ? [] : [excludesAccused({ withinMs: exclusionMs })]),
      ],
      leftOut:
        exclusionMs === undefined ? [{ what: 'excludes-accused', why: 'promises.quarantine is not stated' }] : [],
    };
  },
});
