import { at } from '@qflow/core';
import { byzantineExperiment, equivocating } from '../byzantine-parts.ts';
import { bothHalvesSigned } from '../checks/both-halves-signed.ts';

export const equivocation = byzantineExperiment({
  name: 'byzantine/equivocation',
  question: 'Can a node that proposes different blocks to different peers make them disagree?',
  expectation: 'The others agree and go on. Any evidence is against the Byzantine node alone.',
  beyondTolerance: 'the twins cut honest nodes off, which must not cost safety',
  answeredBy: ['agreement', 'both-halves-signed'],

  of(cast) {
    const { fault, lastsMs } = equivocating(cast);
    return { harmMs: lastsMs + 500, timeline: [at(300, fault, { lastsMs })], ownChecks: [bothHalvesSigned()] };
  },
});
