import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, register, seconds } from '@qflow/core';
import { registerSafety } from '@qflow/suites';
import { accusesOnlyByzantine, refusesTampered } from '../../checks/index.ts';
import { lie } from '../../faults/lie.ts';

/** Shares of the messages of a forger. */
const forgeries = { tamper: 0.25, replay: 0.25, impersonate: 0.1 };

export const forgedMessages = experiment({
  name: 'byzantine/forged-messages',
  question: 'Can a node vote, propose or send requests in the name of others?',
  expectation: 'The others refuse all that it forges or alters, and they blame the forger alone.',
  about: 'quorum',

  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 40 }),
  baselineMs: seconds(1),
  harmMs: seconds(6),
  timeline: [
    at(seconds(0.3), lie({ nodes: { role: 'any', count: 1 }, ...forgeries }), { lastsMs: seconds(2.5) }),
    at(seconds(3.3), lie({ nodes: 'leader', ...forgeries }), { lastsMs: seconds(2.5) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    refusesTampered(),
    accusesOnlyByzantine(),
    ...registerSafety(),
    recovered({ withinMs: seconds(5), after: ['healed'] }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
});
