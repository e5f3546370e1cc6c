import {
  at,
  crash,
  type Experiment,
  type Fault,
  latency,
  partition,
  pause,
  restart,
  type Subject,
  seconds,
} from '@qflow/core';

export type Faults = Pick<Experiment, 'harmMs' | 'timeline' | 'beyondTolerance' | 'notPromised' | 'missingKey'>;

const leader = { nodes: 'leader' } as const;

export const failovers: Faults = {
  harmMs: seconds(8),
  timeline: [
    at(seconds(0.5), crash(leader), { lastsMs: seconds(1), awaitsFailover: true }),
    at(seconds(3), pause(leader), { lastsMs: seconds(1), awaitsFailover: true }),
    at(seconds(5.5), partition({ ...leader, shape: 'aside' }), {
      lastsMs: seconds(2),
      awaitsFailover: true,
      ifPossible: true,
    }),
  ],
};

/** Too short for a failover: the clients themselves are the test. */
export const briefPause: Faults = {
  harmMs: seconds(4),
  timeline: [at(seconds(1), pause({ nodes: { role: 'any', count: 1 } }), { lastsMs: 100 })],
};

const STEP_MS = seconds(2);

/**
 * Injects a fault into the node that logs a step of the consensus, once for each step that the target names.
 *
 * Many protocols log their steps only in an election, so the leader is restarted to provoke one. A fault follows its line by some tens of
 * milliseconds, and an election on one machine takes fewer. So the links are slow meanwhile, which makes each step last a round trip.
 */
export function atStepsOfConsensus(
  { name, logLines, promises, nodes }: Subject,
  fault: Fault,
  lastsMs: number,
): Partial<Faults> {
  const lines = logLines?.consensus ?? [];
  if (lines.length === 0) {
    return {
      notPromised: `Its faults must come at the steps of the consensus, and target "${name}" names none.`,
      missingKey: 'logLines.consensus',
    };
  }
  const withinMs = (promises?.failoverMs ?? seconds(20)) + seconds(10);
  const slowLinks = latency({ nodes: 'all', delayMs: 50 });
  return {
    harmMs: lines.length * STEP_MS,
    beyondTolerance: { nodes, why: 'a node fails while the former leader still restarts' },
    timeline: lines.flatMap((pattern, step) => [
      at(step * STEP_MS, fault, { lastsMs, onLog: { pattern, withinMs, isOfVictim: true } }),
      // The restart ends at once, since the former leader may win again, and is then the next victim.
      at(step * STEP_MS + 10, restart(leader), { lastsMs: 10, isAuxiliary: true }),
      at(step * STEP_MS + 10, slowLinks, {
        lastsMs: 100,
        outlastsFailover: true,
        ifPossible: true,
        isAuxiliary: true,
      }),
    ]),
  };
}
