import { completedOperations, linearizable, noLostWrites } from '@qflow/checkers';
import { at, type Experiment, experiment, register, seconds } from '@qflow/core';
import type { DeployOptions } from '../../command/deployed.ts';
import { buildsStart } from './builds-start.ts';
import { type Builds, changeBuild } from './upgrade.ts';

export interface RollingUpgradeOptions {
  readonly nodes: number;
  /** How nodes are started with the build that is there. */
  readonly start: DeployOptions['start'];
  /** How they are started with the next one. */
  readonly next: DeployOptions['start'];
  /** Whether they change back afterwards. Default true; many builds do not read what a later one has written. */
  readonly back?: boolean;
}

/** How long after one node the next one changes. */
const everyMs = seconds(2.5);

/**
 * An upgrade of one node after the other while clients write, and then back where that is promised. `start` starts each node with the build that it
 * has at the time: the target takes it in place of the two that were given.
 */
export function rollingUpgrade({ nodes, start, next, back = true }: RollingUpgradeOptions): {
  readonly start: DeployOptions['start'];
  readonly experiment: Experiment;
} {
  const builds: Builds = new Set();
  const names = Array.from({ length: nodes }, (_, index) => `n${index + 1}`);
  const changes = (back ? (['next', 'former'] as const) : (['next'] as const)).flatMap((to) =>
    names.map((name) => changeBuild(name, to, builds)),
  );
  return {
    start: (index, place) => (builds.has(place.name) ? next : start)(index, place),
    experiment: experiment({
      name: 'nodes/rolling-upgrade',
      question: `Does the system go on while its nodes change to the next build one by one${back ? ', and back' : ''}?`,
      expectation: 'Every node starts with the data of the other build, and no acknowledged write is lost.',
      cluster: { nodes },
      // Of many keys, some are read before they are written again: what a build has lost shows.
      workload: register({ keys: 20, ratePerSecond: 50 }),
      harmMs: everyMs * changes.length + seconds(0.5),
      timeline: changes.map((fault, place) => at(seconds(0.5) + place * everyMs, fault, { lastsMs: everyMs * 0.8 })),
      recovery: { withinMs: seconds(15) },
      checks: [
        linearizable({ budget: { steps: 10e6 } }),
        noLostWrites(),
        buildsStart(),
        completedOperations({ atLeast: 50, phase: 'harm' }),
      ],
    }),
  };
}
