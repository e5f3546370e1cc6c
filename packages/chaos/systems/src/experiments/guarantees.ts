import { completedOperations } from '@qflow/checkers';
import { at, type Experiment, experiment, pause, seconds, skewClock } from '@qflow/core';
import { briefPause, type Faults, failovers, loads } from '@qflow/suites';

const leader = { nodes: 'leader' } as const;
const PUBLISH_TIMEOUT_MS = 1_000;

const clockJump: Faults = {
  harmMs: seconds(4),
  timeline: [at(seconds(1), skewClock({ ...leader, aheadMs: seconds(60) }), { lastsMs: seconds(2) })],
};

function pauseBeyond(timeoutMs: number): Faults {
  const lastsMs = timeoutMs + seconds(0.5);
  return { harmMs: lastsMs + seconds(2), timeline: [at(seconds(0.5), pause(leader), { lastsMs })] };
}

/** Beside those of the suites: further experiments on transactions, locks, queues, counters and ids. Their checks read only what clients record. */
export function guaranteeExperiments(target: loads.Promising): readonly Experiment[] {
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

const ofTransactions = (target: loads.Promising) => [
  {
    name: 'distributed/isolation',
    question: 'Do concurrent transactions keep the promised isolation level?',
    expectation: 'They show no anomaly that the level forbids.',
    ...loads.lists(target),
    ...briefPause,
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

function ofLocks(target: loads.Promising) {
  const held = loads.heldLocks(target);
  const guard = target.promises?.fencing === true ? 'fencing' : 'mutual-exclusion';
  return [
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

const ofQueues = (target: loads.Promising) => [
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
