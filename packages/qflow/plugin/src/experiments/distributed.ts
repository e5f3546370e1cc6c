import {
  agreement,
  allOrNothing,
  bank,
  causalOrder,
  completedOperations,
  consistentVotes,
  convergence,
  deliveredToAll,
  fencing,
  linearizable,
  listAppend,
  recovered,
} from '@qflow/checkers';
import {
  at,
  blocks,
  broadcast,
  crash,
  documents,
  partition,
  pause,
  restart,
  seconds,
  skewClock,
  spending,
  transactions,
} from '@qflow/core';
import { asRead, blocksTrue, documentsMerged, registerSafety, replacedForGood } from '@qflow/suites';
import {
  carriesLittle,
  clocksMatchCauses,
  decidesOnce,
  guardedRegister,
  locksAnswer,
  locksComeFree,
  noticesDeadPeers,
} from '../checks/index.ts';
import { damageBlocks } from '../faults/damage-blocks.ts';
import { lie } from '../faults/lie.ts';
import { messageFault } from '../faults/message-fault.ts';
import { locks } from '../workloads/locks.ts';
import { type AdditionsByName, atFailpoint } from './additions.ts';

const anyNode = { nodes: { role: 'any', count: 1 } } as const;
const asManyAsMayFail = { nodes: { role: 'any', count: 'tolerance' } } as const;
const leaderAside = partition({ nodes: 'leader', shape: 'aside' });
const serves = (atLeast: number) => [
  recovered({ withinMs: seconds(5) }),
  completedOperations({ atLeast, phase: 'harm' }),
];
/** The order counts also in the logs that a node had before its disk was emptied. */
const causalBroadcast = [asRead(causalOrder(), { alsoLost: true }), asRead(deliveredToAll())];
const onFourNodes = { cluster: { nodes: 4 }, baselineMs: seconds(1), recovery: { withinMs: seconds(10) } };

export const ofDistributed: AdditionsByName = {
  'distributed/state-consistency'({ harmMs, timeline }) {
    const faults = [
      messageFault({ nodes: 'all', what: 'duplication', share: 0.3 }),
      lie({ ...anyNode, tamper: 0.2, replay: 0.2 }),
    ];
    return {
      expectation:
        'Many kinds of fault follow each other in any order. Every read returns the latest write, and nodes at equal heights have equal states.',
      harmMs: harmMs + 600 * faults.length,
      timeline: [
        ...timeline,
        ...faults.map((fault, place) => at(harmMs + 600 * place, fault, { lastsMs: 250, ifPossible: true })),
      ],
    };
  },

  'distributed/consensus-robustness': ({ timeline }) => ({
    expectation:
      'Nodes decide the same, each height once, and only what was proposed. They serve again within three seconds.',
    // The leader is cut off in the middle of its view, which lasts until the others give it up.
    timeline: timeline.map((entry) =>
      entry.fault.name === 'partition' ? atFailpoint('proposal-half-sent', entry) : entry,
    ),
    alsoChecks: [decidesOnce()],
  }),

  // The nodes ask for a sign of life after 0.8 or 1 s, and wait 2 s for it.
  'distributed/libp2p-resilience': ({ expectation, checks }) => ({
    expectation: `Both ends give up a silent connection within four seconds. ${expectation}`,
    checks: [noticesDeadPeers({ withinMs: seconds(4) }), ...checks],
  }),

  'distributed/event-ordering': ({ timeline }) => ({
    expectation: 'Every node delivers every event once, after all that its publisher had seen, and misses none.',
    timeline: timeline.with(0, {
      ...timeline[0]!,
      fault: messageFault({ nodes: 'all', what: 'reordering', share: 0.3, byMs: 80 }),
    }),
    checks: [...causalBroadcast, ...serves(100)],
  }),

  'distributed/gossip-reliability': ({ timeline, checks: [inTime] }) => ({
    expectation:
      'Two seconds later 99 % of the running nodes have it. In the end all have it, and the links carry it a few times at most.',
    workload: broadcast({ ratePerSecond: 50, readShare: 0.6, payloadBytes: 200 }),
    timeline: timeline.with(0, { ...timeline[0]!, fault: messageFault({ nodes: 'all', what: 'loss', share: 0.1 }) }),
    checks: [inTime!, carriesLittle({ copies: 40 }), ...causalBroadcast, ...serves(100)],
  }),

  'distributed/vector-clocks': () => ({
    expectation: 'Each clock counts exactly what the publisher of its event had seen, and no clock ever goes back.',
    checks: [clocksMatchCauses(), ...causalBroadcast, ...serves(100)],
  }),

  'distributed/crdt-conflicts'({ workload }) {
    const all = { nodes: 'all', share: 0.3 } as const;
    return {
      workload: documents({
        ...workload.options,
        // Hardly any: a client that waits for the ledger changes no document meanwhile, and two such waits outlast the partition.
        register: { keys: 1, ratePerSecond: 0.1, timeoutMs: 1_000 },
      }),
      timeline: [
        at(seconds(0.2), messageFault({ ...all, what: 'duplication' }), { lastsMs: seconds(5.5) }),
        at(seconds(0.2), messageFault({ ...all, what: 'reordering', byMs: 100 }), { lastsMs: seconds(5.5) }),
        at(seconds(0.8), skewClock({ ...anyNode, aheadMs: 60_000 }), { lastsMs: seconds(1) }),
        at(seconds(2.4), partition(anyNode), { lastsMs: seconds(1.5) }),
        at(seconds(4.6), restart(anyNode), { lastsMs: seconds(0.3) }),
      ],
      checks: [
        replacedForGood(),
        documentsMerged(),
        convergence(),
        completedOperations({ atLeast: 100, phase: 'harm' }),
      ],
    };
  },

  'distributed/ipfs-storage-reliability': () => ({
    question: 'Does content by its identifier outlive disks that lose or swap it, and nodes that die or lie?',
    expectation:
      'Each client gets the right bytes, or the error that no holder can be reached. In the end every node gives every block.',
    beyondTolerance: {
      nodes: 3,
      why: 'what clients hear while all three holders of a block are gone is part of the question',
    },
    workload: blocks({
      blocks: 24,
      blockBytes: 16_384,
      ratePerSecond: 15,
      register: { keys: 2, ratePerSecond: 10, timeoutMs: 4_000 },
    }),
    harmMs: seconds(9.5),
    timeline: [
      at(seconds(0.2), damageBlocks(asManyAsMayFail), { lastsMs: seconds(0.3) }),
      at(seconds(2.7), lie({ ...anyNode, tamper: 0.3 }), { lastsMs: seconds(1.2) }),
      // Longer than nodes wait for a holder to come back.
      at(seconds(4.3), crash(asManyAsMayFail), { lastsMs: seconds(2) }),
      at(seconds(8), crash({ nodes: { role: 'any', count: 3 } }), { lastsMs: seconds(1) }),
    ],
    checks: [
      blocksTrue(),
      ...registerSafety(),
      recovered({ withinMs: seconds(5), after: ['healed'] }),
      completedOperations({ atLeast: 100, phase: 'harm' }),
    ],
    answeredBy: ['blocks-true'],
  }),

  'distributed/locks': () => ({
    question: 'Does a lock exclude a holder that stands still, loses its lease, and then writes on?',
    expectation:
      'The cluster refuses the late holder. Holders write one after the other, no lock is lost with its holder, and tokens only grow.',
    ...onFourNodes,
    workload: locks({ locks: 12, leaseMs: 150, late: 0.4, standsStillMs: 500, ratePerSecond: 30, asks: 0.5 }),
    harmMs: seconds(5),
    timeline: [
      at(seconds(0.3), pause(anyNode), { lastsMs: seconds(0.8) }),
      at(seconds(1.7), skewClock({ ...anyNode, aheadMs: 3_600_000, rate: 3 }), { lastsMs: seconds(0.8) }),
      at(seconds(3.1), leaderAside, { lastsMs: seconds(1.5) }),
    ],
    checks: [
      fencing(),
      linearizable({ model: guardedRegister() }),
      locksAnswer(),
      locksComeFree({ withinMs: seconds(5) }),
      agreement(),
      consistentVotes(),
      ...serves(40),
    ],
  }),

  'distributed/transactions'() {
    const [accounts, opening] = [4, 100];
    return {
      expectation:
        'All results fit one order in time. No transaction takes effect in part, and no money appears or disappears.',
      ...onFourNodes,
      workload: transactions({ lists: 3, accounts, opening, ratePerSecond: 50 }),
      harmMs: seconds(5.2),
      timeline: [
        at(seconds(0.3), crash(anyNode), { lastsMs: seconds(0.6) }),
        at(seconds(1.8), pause(anyNode), { lastsMs: seconds(0.6) }),
        at(seconds(3.3), leaderAside, { lastsMs: seconds(1.5) }),
      ],
      checks: [
        listAppend({ level: 'strict-serializable', budget: { steps: 10e6 } }),
        bank({ total: accounts * opening }),
        allOrNothing(),
        agreement(),
        consistentVotes(),
        ...serves(100),
      ],
    };
  },

  'byzantine/double-spending': () => ({
    ...onFourNodes,
    workload: spending({ purses: 56, attempts: 4, opening: 100, ratePerSecond: 50 }),
    timeline: [
      at(seconds(0.3), partition({ ...anyNode, shape: 'aside' }), { lastsMs: seconds(1.2) }),
      at(seconds(3), leaderAside, { lastsMs: seconds(1.2) }),
    ],
    answeredBy: undefined,
  }),
};
