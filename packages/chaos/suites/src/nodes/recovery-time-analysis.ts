import { completedOperations, exactlyOnce, recovered } from '@qflow/checkers';
import { at, crash, experiment, inTurn, pause, seconds, terminate, when } from '@qflow/core';
import { contractsHold, ifAny, mixed, recoveryTimes, suspectsLostLeaders } from '@qflow/plugin';
import { registerSafety } from '../register-safety.ts';

/**
 * When each kind of failure comes in a round, in milliseconds: a start takes half a second. On a slower machine each waits
 * until the node before it takes part again.
 */
const inRound = { killLeader: 200, killFollower: 1_400, pauseLeader: 2_600, pauseFollower: 3_500, killExecutor: 4_600 };
const rounds = { everyMs: 6_400, times: 5 };
const rollingFromMs = rounds.times * rounds.everyMs + 1_000;
/** An orderly stop takes up to a second, and whoever comes back has to catch up before the next one goes. */
const rollingEveryMs = 2_400;
const follower = { role: 'follower', count: 1 } as const;

/** How long a leader may be silent before others give it up: what ships. */
const viewTimeoutMs = 400;

export const recoveryTimeAnalysis = experiment({
  name: 'nodes/recovery-time-analysis',
  question: 'How long does the cluster take to notice each kind of failure, and to serve again?',
  expectation:
    'Nodes notice a dead peer by its broken link, before any time-out. They notice a silent one within a few time-outs.',

  cluster: { nodes: 4 },
  workload: mixed({
    register: { keys: 3, ratePerSecond: 30 },
    flows: { ratePerSecond: 2 },
    contracts: ['effects', 'step-count', 'versions', 'exact-text', 'size-limits', 'http-refusals'],
  }),
  baselineMs: seconds(1.5),
  harmMs: rollingFromMs + 4 * rollingEveryMs,
  timeline: [
    // Leaders stop themselves with a proposal that nobody has heard of: all wait for them.
    ...inTurn({ ...rounds, fromMs: inRound.killLeader }, (afterMs) =>
      when('proposed', crash({ nodes: 'leader' }), { afterMs, lastsMs: seconds(0.4) }),
    ),
    ...inTurn({ ...rounds, fromMs: inRound.killFollower }, (atMs) =>
      at(atMs, crash({ nodes: follower }), { lastsMs: seconds(0.4) }),
    ),
    ...inTurn({ ...rounds, fromMs: inRound.pauseLeader }, (afterMs) =>
      when('proposed', pause({ nodes: 'leader' }), { afterMs, lastsMs: seconds(0.6) }),
    ),
    ...inTurn({ ...rounds, fromMs: inRound.pauseFollower }, (atMs) =>
      at(atMs, pause({ nodes: follower }), { lastsMs: seconds(0.8) }),
    ),
    // It has begun a step, and dies with what it knows of it; away for longer than its step may wait for it.
    ...inTurn({ ...rounds, fromMs: inRound.killExecutor }, (afterMs) =>
      when('step-started', crash({ nodes: { role: 'any', count: 1 } }), { afterMs, lastsMs: seconds(0.9) }),
    ),
    // A rolling restart.
    ...['n1', 'n2', 'n3', 'n4'].map((name, place) =>
      at(rollingFromMs + place * rollingEveryMs, terminate({ nodes: { names: [name] } }), { lastsMs: seconds(0.3) }),
    ),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    exactlyOnce(),
    ifAny(contractsHold()),
    suspectsLostLeaders(),
    recoveryTimes({
      samplesAtLeast: 5,
      budgets: {
        // Well under the time-out: who waits for it is caught.
        'crash leader': { detectMs: 0.75 * viewTimeoutMs, recoverMs: 0.75 * viewTimeoutMs },
        // Its step is given to another one by the same lost links, and carried out well before it is back.
        'crash executor': { detectMs: 0.75 * viewTimeoutMs, recoverMs: 1.5 * viewTimeoutMs, samplesAtLeast: 4 },
        crash: { detectMs: 0.75 * viewTimeoutMs, recoverMs: 0.75 * viewTimeoutMs },
        terminate: { detectMs: 0.75 * viewTimeoutMs, recoverMs: 0.75 * viewTimeoutMs, samplesAtLeast: 4 },
        'pause leader': { detectMs: 2 * viewTimeoutMs, recoverMs: 2 * viewTimeoutMs },
        // Noticed once it is its turn to lead: after the blocks of three others, and their timeout for it.
        pause: { detectMs: 4 * viewTimeoutMs, recoverMs: 2 * viewTimeoutMs },
      },
    }),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 500, phase: 'harm' }),
  ],
});
