import { at, oldDisk, partition, seconds } from '@qflow/core';
import { byzantineExperiment } from '../byzantine-parts.ts';

const aside = (names: string[]) => partition({ nodes: { names }, shape: 'aside' });

export const historyRewriting = byzantineExperiment({
  name: 'byzantine/history-rewriting',
  question: 'Can Byzantine nodes that forget their votes tell another history to a node that is behind?',
  expectation: 'One honest witness is enough: all honest nodes end with the same chain.',
  beyondTolerance: 'all witnesses but one are cut off besides the Byzantine nodes',
  answeredBy: ['agreement'],

  // The few miss some blocks. Then they meet the forgetful nodes, and only the fewest witnesses that a quorum must have.
  of: ({ byzantine, few, rest, stepMs, tolerance }) => ({
    harmMs: 3 * stepMs,
    timeline: [
      at(0, aside(few), { lastsMs: stepMs + seconds(1) }),
      at(stepMs - 500, oldDisk({ nodes: byzantine }), { lastsMs: seconds(2) }),
      at(stepMs, aside(rest.slice(0, tolerance)), { lastsMs: 2 * stepMs - 500 }),
    ],
  }),
});
