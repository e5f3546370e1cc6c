import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, register, seconds, slow } from '@qflow/core';
import { degradesAtMost } from '../checks/degrades-at-most.ts';
import { nodesSurvive } from '../checks/nodes-survive.ts';
import { registerSafety } from '../register-safety.ts';

/** The share of its time in which the node stands still, stage by stage. */
const stages = [0.2, 0.4, 0.6, 0.8];
const STAGE_MS = seconds(2.5);

export const gradualDegradation = experiment({
  name: 'resources/gradual-degradation',
  question: 'Does a node that slowly gets worse drag the others down before it fails?',
  expectation: 'The node lives, and 99 of 100 operations at the others take at most fifteen times as long.',
  about: 'peers',

  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 30, valueBytes: 8_000, timeoutMs: 5_000 }),
  baselineMs: seconds(1.5),
  harmMs: stages.length * STAGE_MS + 200,
  timeline: stages.map((share, stage) =>
    at(
      200 + stage * STAGE_MS,
      slow({ nodes: stage === 0 ? 'leader' : { sameAs: 'degrading' }, stoppedShare: [share, share] }),
      { lastsMs: STAGE_MS, ...(stage === 0 && { label: 'degrading' }) },
    ),
  ),
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    nodesSurvive(),
    degradesAtMost({ factor: 15, baselineAtLeastMs: 80 }),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 30, phase: 'harm' }),
  ],
  answeredBy: ['degrades-at-most', 'nodes-survive'],
});
