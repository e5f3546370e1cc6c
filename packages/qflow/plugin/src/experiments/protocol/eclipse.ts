import { completedOperations, recovered } from '@qflow/checkers';
import { at, crash, experiment, partition, register, seconds } from '@qflow/core';
import { registerSafety } from '@qflow/suites';
import {
  accusesOnlyByzantine,
  findsTheOthers,
  knowsWhenAlone,
  ledgerNeedsQuorum,
  refusesTampered,
} from '../../checks/index.ts';
import { misguide } from '../../faults/misguide.ts';

const [returning, byzantineNode] = ['n1', 'n2'];
const all = { names: [returning, byzantineNode, 'n3', 'n4'] };

export const eclipse = experiment({
  name: 'byzantine/eclipse',
  question: 'Can Byzantine nodes eclipse a restarted node that reaches only them?',
  expectation:
    'It knows that it is alone, and answers nothing about the ledger. Once its links are whole it finds the others.',
  about: 'quorum',

  cluster: { nodes: 4, isFixed: true },
  beyondTolerance: {
    nodes: 4,
    why: 'if the Byzantine node were silent to all, there would be no quorum without the returning node',
  },
  workload: register({ keys: 3, ratePerSecond: 40 }),
  baselineMs: seconds(1),
  harmMs: seconds(7.2),
  timeline: [
    at(seconds(0.2), partition({ nodes: all, shape: { regions: [1, 1, 2], between: [[0, 2]] } }), {
      lastsMs: seconds(4.3),
    }),
    at(seconds(0.5), misguide({ nodes: { names: [byzantineNode] }, peers: [returning] }), { lastsMs: seconds(6) }),
    at(seconds(0.7), crash({ nodes: { names: [returning] } }), { lastsMs: seconds(0.5) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    knowsWhenAlone(),
    ledgerNeedsQuorum(),
    refusesTampered(),
    findsTheOthers({ withinMs: seconds(2.5) }),
    accusesOnlyByzantine(),
    ...registerSafety(),
    recovered({ withinMs: seconds(5), after: ['healed'] }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
});
