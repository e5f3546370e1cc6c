import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, register, relapse, seconds } from '@qflow/core';
import { registerSafety } from '../register-safety.ts';

const LEAST_ROUNDS = 3;
const ROUND_MS = seconds(2);

export const failureDuringStateSync = experiment({
  name: 'nodes/failure-during-state-sync',
  question: 'Does a node recover from a lost disk when it is killed again and again while it fetches the state?',
  expectation: 'It starts on its partial state, catches up, and returns every acknowledged write.',
  about: 'peers',

  cluster: { nodes: 4 },
  // Large values make the transfer of the state last.
  workload: register({ keys: 12, ratePerSecond: 50, valueBytes: 16_000 }),
  baselineMs: seconds(3),
  timeline: [],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes'],

  fittedTo({ name, logLines }) {
    const lines = logLines?.catchUp ?? [];
    if (lines.length === 0) {
      return {
        notPromised: `Its faults must come while a node catches up, and target "${name}" does not say how that shows.`,
        missingKey: 'logLines.catchUp',
      };
    }
    const rounds = Math.max(LEAST_ROUNDS, lines.length);
    return {
      harmMs: rounds * ROUND_MS,
      timeline: Array.from({ length: rounds }, (_, round) => {
        // Always the same node: no other may lose its disk while this one could still lack data.
        const nodes = round === 0 ? ({ role: 'follower', count: 1 } as const) : { sameAs: 'wiped' };
        const fault = relapse({ nodes, log: lines[round % lines.length]!, times: 1 });
        return at(200 + round * ROUND_MS, fault, { lastsMs: 100, ...(round === 0 && { label: 'wiped' }) });
      }),
    };
  },
});
