import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, inTurn, register, seconds, wipe } from '@qflow/core';
import { registerSafety } from '@qflow/suites';
import { accusesOnlyByzantine, oneHistory, refusesTampered } from '../../checks/index.ts';
import { oldHistory } from '../../faults/old-history.ts';
import { replace } from '../../faults/replace.ts';

export const historyRewriting = experiment({
  name: 'byzantine/history-rewriting',
  question: 'Can Byzantine nodes with all old keys tell another history to a node that begins with an empty disk?',
  expectation: 'It trusts the epoch that it was told of, refuses what older keys have signed, and catches up.',
  about: 'quorum',

  cluster: { nodes: 4 },
  beyondTolerance: { nodes: 2, why: 'the node that begins is faulty besides the Byzantine nodes' },
  workload: register({ keys: 3, ratePerSecond: 40 }),
  baselineMs: seconds(1),
  harmMs: seconds(7),
  injectsOnce: true,
  timeline: [
    at(seconds(0.2), replace({ nodes: { role: 'any', count: 1 } }), { lastsMs: seconds(0.5), label: 'new' }),
    at(seconds(0.4), oldHistory({ nodes: { role: 'any', count: 'tolerance' } }), { lastsMs: seconds(6.3) }),
    // Whom it hears first is up to chance.
    ...inTurn({ fromMs: seconds(2.4), everyMs: seconds(1.5), times: 3 }, (atMs) =>
      at(atMs, wipe({ nodes: { sameAs: 'new' } }), { lastsMs: seconds(0.3) }),
    ),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    oneHistory(),
    refusesTampered(),
    accusesOnlyByzantine(),
    ...registerSafety(),
    recovered({ withinMs: seconds(5), after: ['healed'] }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
});
