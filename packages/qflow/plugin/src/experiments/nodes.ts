import { agreement, completedOperations, consistentVotes, exactlyOnce, recovered } from '@qflow/checkers';
import { at, crash, damageLog, inTurn, pause, register, relapse, restart, seconds, terminate, when } from '@qflow/core';
import { registerSafety } from '@qflow/suites';
import {
  contractsHold,
  effectsOnce,
  flowsComplete,
  flowsEnd,
  givesUpSilentLeaders,
  ifAny,
  neverUsesDamage,
  reassigned,
  recoveryTimes,
  resumesSync,
  routedAround,
  suspectsLostLeaders,
  syncsBySnapshot,
  votesAgain,
} from '../checks/index.ts';
import { flows } from '../workloads/flows.ts';
import { mixed } from '../workloads/mixed.ts';
import { type AdditionsByName, atFailpoint, viewTimeoutMs } from './additions.ts';

const anyNode = { role: 'any', count: 1 } as const;
const follower = { role: 'follower', count: 1 } as const;
const serves = [recovered({ withinMs: seconds(3) }), completedOperations({ atLeast: 50, phase: 'harm' })];

/**
 * The time of each kind of failure in a round, in milliseconds: a start takes half a second. On a slower machine each waits
 * until the node before it takes part again.
 */
const inRound = { killLeader: 200, killFollower: 1_400, pauseLeader: 2_600, pauseFollower: 3_500, killExecutor: 4_600 };
const rounds = { everyMs: 6_400, times: 5 };
const rollingFromMs = rounds.times * rounds.everyMs + 1_000;
/** An orderly stop takes up to a second, and the node has to catch up before the next one goes. */
const rollingEveryMs = 2_400;

export const ofNodes: AdditionsByName = {
  'nodes/single-failure'() {
    const killed = crash({ nodes: anyNode });
    const lastsMs = seconds(0.4);
    return {
      question: 'Does every flow complete when the node that runs its steps is killed?',
      expectation:
        'Another node takes over within three seconds. Every flow completes, and each effect takes place exactly once.',
      about: undefined,
      workload: flows({ ratePerSecond: 8 }),
      timeline: [
        // The node has begun a step, and dies with its state.
        when('step-started', killed, { afterMs: seconds(0.3), lastsMs }),
        // The node has attested the results of its steps, and no peer has received that.
        when('attested', killed, { afterMs: seconds(1.7), lastsMs }),
        // The node has submitted what its committee attests, and the next in line does so again when it is gone.
        when('leg-sent', killed, { afterMs: seconds(3.1), lastsMs }),
        when('leg-sent', killed, { afterMs: seconds(4.5), lastsMs }),
        when('leg-sent', killed, { afterMs: seconds(5.9), lastsMs }),
      ],
      checks: [
        agreement(),
        consistentVotes(),
        exactlyOnce(),
        effectsOnce(),
        flowsEnd({ share: 0.75, overtakenBy: 15 }),
        flowsComplete({ withinMs: seconds(5) }),
        reassigned({ withinMs: seconds(3) }),
        recovered({ withinMs: seconds(3) }),
        completedOperations({ atLeast: 20, phase: 'harm' }),
      ],
      answeredBy: undefined,
    };
  },

  // The leader dies with half of its peers told, so the next leader must cope with the other half.
  'nodes/leader-failure': ({ timeline }) => ({
    timeline: timeline.map((entry) => atFailpoint('proposal-half-sent', entry)),
  }),

  'nodes/recovery-and-rejoin': () => ({
    expectation:
      'It catches up and votes again within ten seconds, also after its log was damaged. It never uses damaged data.',
    about: 'peers',
    cluster: { nodes: 4 },
    beyondTolerance: undefined,
    workload: register({ keys: 3, ratePerSecond: 50 }),
    harmMs: seconds(7.8),
    timeline: [
      // Long enough for two snapshots on a slow machine, too: then the blocks that it missed are gone.
      at(seconds(0.5), crash({ nodes: anyNode }), { lastsMs: seconds(3) }),
      // Back within its own view: a leader that has forgotten its vote there would cast another.
      ...[3.8, 4.8].map((second) =>
        atFailpoint('proposal-half-sent', at(seconds(second), restart({ nodes: 'leader' }), { lastsMs: seconds(0.5) })),
      ),
      at(seconds(5.8), damageLog({ nodes: anyNode, how: 'tear' }), { lastsMs: seconds(0.4), ifPossible: true }),
      at(seconds(6.8), damageLog({ nodes: anyNode, how: 'flip' }), { lastsMs: seconds(0.4), ifPossible: true }),
    ],
    checks: [...registerSafety(), votesAgain(), neverUsesDamage(), syncsBySnapshot(), ...serves],
    answeredBy: ['linearizable', 'no-lost-writes', 'consistent-votes', 'votes-again'],
  }),

  'nodes/failure-during-consensus'() {
    const proposer = restart({ nodes: 'leader' });
    const voter = restart({ nodes: follower });
    const lastsMs = seconds(0.1);
    return {
      expectation: 'At no step does a node contradict itself or another, and no final block is lost.',
      harmMs: seconds(7),
      timeline: [
        // Each stops itself at the very step: what it depends on is stored, and nothing of it is sent yet.
        when('proposed', proposer, { afterMs: seconds(0.2), lastsMs }),
        when('vote', voter, { where: { kind: 'notarize' }, afterMs: seconds(1.1), lastsMs }),
        when('proposal-half-sent', proposer, { afterMs: seconds(2), lastsMs }),
        when('certificate', proposer, { where: { kind: 'notarize' }, afterMs: seconds(2.9), lastsMs }),
        when('certificate', voter, { where: { kind: 'notarize' }, afterMs: seconds(3.8), lastsMs }),
        when('vote', voter, { where: { kind: 'finalize' }, afterMs: seconds(4.7), lastsMs }),
        when('finalized', proposer, { afterMs: seconds(5.6), lastsMs }),
        when('finalized', voter, { afterMs: seconds(6.5), lastsMs }),
      ],
      checks: [...registerSafety(), votesAgain(), suspectsLostLeaders(), ...serves],
    };
  },

  'nodes/failure-during-state-sync': () => ({
    expectation: 'It resumes where it died, reaches the state of the others, and votes again within ten seconds.',
    workload: register({ keys: 3, ratePerSecond: 50 }),
    baselineMs: seconds(1.5),
    harmMs: seconds(8),
    timeline: [
      // The state is still small, so the node may never get to a second chunk.
      at(seconds(1), relapse({ nodes: anyNode, event: 'chunk', nth: 1, times: 3 }), {
        label: 'wiped',
        lastsMs: seconds(0.5),
      }),
      // The same node: another that loses its votes while this one may not vote yet would be one more than f.
      at(seconds(5.5), relapse({ nodes: { sameAs: 'wiped' }, event: 'chunk', nth: 2, times: 2 }), {
        lastsMs: seconds(0.5),
      }),
    ],
    // `agreement` also covers the state that the node has put together: its root is in the event.
    alsoChecks: [votesAgain(), resumesSync()],
    answeredBy: undefined,
  }),

  'nodes/partial-failure': ({ expectation }) => ({
    expectation: `The others skip the slow node as a leader. ${expectation}`,
    alsoChecks: [givesUpSilentLeaders({ fault: 'slow', viewTimeoutMs }), routedAround({ fault: 'slow' })],
  }),

  'nodes/recovery-time-analysis': () => ({
    expectation:
      'Nodes notice a dead peer by its broken link, before any time-out. They notice a silent one within a few time-outs.',
    about: undefined,
    workload: mixed({
      register: { keys: 3, ratePerSecond: 30 },
      flows: { ratePerSecond: 2 },
      contracts: ['effects', 'step-count', 'versions', 'exact-text', 'size-limits', 'http-refusals'],
    }),
    harmMs: rollingFromMs + 4 * rollingEveryMs,
    timeline: [
      // Leaders stop themselves with a proposal that no peer has received, so all wait for them.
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
      // The node dies within a step, and stays away for longer than the step may wait for it.
      ...inTurn({ ...rounds, fromMs: inRound.killExecutor }, (afterMs) =>
        when('step-started', crash({ nodes: anyNode }), { afterMs, lastsMs: seconds(0.9) }),
      ),
      // A rolling restart.
      ...['n1', 'n2', 'n3', 'n4'].map((name, place) =>
        at(rollingFromMs + place * rollingEveryMs, terminate({ nodes: { names: [name] } }), { lastsMs: seconds(0.3) }),
      ),
    ],
    checks: [
      ...registerSafety(),
      exactlyOnce(),
      ifAny(contractsHold()),
      suspectsLostLeaders(),
      recoveryTimes({
        samplesAtLeast: 5,
        budgets: {
          // Well under the timeout, which catches a node that waits for it.
          'crash leader': { detectMs: 0.75 * viewTimeoutMs, recoverMs: 0.75 * viewTimeoutMs },
          // The same lost links give its step to another node, which carries it out well before it is back.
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
    answeredBy: undefined,
  }),
};
