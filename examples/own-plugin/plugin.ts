import { at, checkers, experiment, type Plugin, seconds, set } from 'qflow-chaos';
import { staleLock } from './stale-lock.ts';
import { threads } from './threads.ts';

export default {
  name: 'own-plugin',
  faults: { 'stale-lock': staleLock },
  environments: { threads },
  experiments: [
    experiment({
      name: 'locks/stale-lock',
      question: 'Does the service acknowledge writes that a stale lock keeps it from storing?',
      expectation: 'Every acknowledged write is there in the end.',
      cluster: { nodes: 1 },
      workload: set(),
      baselineMs: seconds(1),
      timeline: [at(0, staleLock(), { lastsMs: seconds(0.5) })],
      recovery: { withinMs: seconds(20) },
      checks: [checkers.noLostElements()],
    }),
  ],
} satisfies Plugin;
