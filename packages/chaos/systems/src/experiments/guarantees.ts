import { completedOperations } from '@qflow/checkers';
import { at, crash, type Experiment, experiment, partition, pause, seconds, skewClock } from '@qflow/core';
import * as loads from './loads.ts';

type Faults = Pick<Experiment, 'harmMs' | 'timeline' | 'beyondTolerance'>;

const leader = { nodes: 'leader' } as const;
const PUBLISH_TIMEOUT_MS = 1_000;

const failovers: Faults = {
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
const briefPause: Faults = {
  harmMs: seconds(4),
  timeline: [at(seconds(1), pause({ nodes: { role: 'any', count: 1 } }), { lastsMs: 100 })],
};

const clockJump: Faults = {
  harmMs: seconds(4),
  timeline: [at(seconds(1), skewClock({ ...leader, aheadMs: seconds(60) }), { lastsMs: seconds(2) })],
};

function pauseBeyond(timeoutMs: number): Faults {
  const lastsMs = timeoutMs + seconds(0.5);
  return { harmMs: lastsMs + seconds(2), timeline: [at(seconds(0.5), pause(leader), { lastsMs })] };
}

/** The experiments on transactions, locks, queues, counters and ids. Their checks read only what clients record. */
export function guaranteeExperiments(target: loads.Subject): readonly Experiment[] {
  return [...ofTransactions(target), ...ofLocks(target), ...ofQueues(target), ...ofCounters()].map((written) =>
    experiment({
      ...written,
      ...(loads.isServedBy(target, written) ? {} : { onlyIfNamed: true }),
      cluster: { nodes: 3 },
      recovery: { withinMs: seconds(20) },
      checks: [...written.checks, completedOperations({ atLeast: 3, phase: 'harm' })],
    }),
  );
}

const ofTransactions = (target: loads.Subject) => [
  {
    name: 'distributed/isolation',
    question: 'Do concurrent transactions keep the promised isolation level?',
    expectation: 'They show no anomaly that the level forbids.',
    ...loads.lists(target),
    ...briefPause,
  },
  {
    name: 'distributed/transactions',
    question: 'Do transactions over several keys stay whole while nodes and links fail?',
    expectation: 'They keep the promised isolation level. No commit is lost, and none takes effect in part.',
    ...loads.lists(target),
    ...failovers,
  },
  {
    name: 'distributed/rw-register',
    question: 'Do transactions that overwrite keys keep the promised isolation level?',
    expectation: 'They show no anomaly that the level forbids.',
    ...loads.registers(target),
    ...briefPause,
  },
  {
    name: 'distributed/long-fork',
    question: 'Do all readers see independent writes in the same order?',
    expectation: 'No two snapshots contradict each other.',
    ...loads.forks(target),
    ...failovers,
  },
  {
    name: 'distributed/bank',
    question: 'Do concurrent transfers keep the total while nodes and links fail?',
    expectation: 'Every read of all accounts adds up to the same sum, and no balance is negative.',
    ...loads.bank(target),
    ...failovers,
  },
];

function ofLocks(target: loads.Subject) {
  const held = loads.heldLocks(target);
  const guard = target.promises?.fencing === true ? 'fencing' : 'mutual-exclusion';
  return [
    {
      name: 'distributed/locks',
      question: 'Does a lock exclude a holder that stalls, loses its lease, and then writes on?',
      expectation: 'Fencing tokens only grow, so that the resource can refuse the late holder.',
      ...loads.expiringLocks(target),
      ...briefPause,
    },
    {
      name: 'distributed/lock-failover',
      question: 'Does a lock stay with its holder while nodes and links fail?',
      expectation: 'No second client gets it within the lease, and fencing tokens only grow.',
      ...held,
      ...failovers,
    },
    {
      name: 'distributed/lock-clock-jump',
      question: "Does a lock protect its resource when the server's clock jumps ahead?",
      expectation: 'The lease does not end early, or fencing tokens make that safe.',
      ...held,
      checks: held.checks.filter(({ name }) => name === guard),
      ...clockJump,
    },
  ];
}

const ofQueues = (target: loads.Subject) => [
  {
    name: 'distributed/queue',
    question: 'Does a queue keep every acknowledged message while nodes and links fail?',
    expectation: 'It delivers them all: once each and in order, where it promises that.',
    ...loads.published(target),
    ...failovers,
  },
  {
    name: 'distributed/queue-consumers',
    question: 'Do competing consumers get every message while nodes and links fail?',
    expectation: 'Every acknowledged message reaches a consumer: only one, where the queue promises that.',
    ...loads.consumed(target),
    ...failovers,
  },
  {
    name: 'distributed/retried-publish',
    question: 'Does a queue keep its promise of delivery when publishers retry after a timeout?',
    expectation: 'No message is lost. With exactly-once delivery none is stored twice.',
    ...loads.published(target, { retries: true, timeoutMs: PUBLISH_TIMEOUT_MS }),
    ...pauseBeyond(target.timeoutMs ?? PUBLISH_TIMEOUT_MS),
  },
];

const ofCounters = () => [
  {
    name: 'distributed/counter',
    question: 'Does a counter count every increment once while nodes and links fail?',
    expectation: 'Every read lies between the acknowledged and the attempted increments.',
    ...loads.counter(),
    ...failovers,
  },
  {
    name: 'distributed/unique-ids',
    question: 'Do generated ids stay unique while nodes and links fail?',
    expectation: 'No id is given out twice.',
    ...loads.ids(),
    ...failovers,
  },
];
