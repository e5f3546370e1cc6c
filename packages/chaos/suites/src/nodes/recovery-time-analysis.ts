import { completedOperations, recovered } from '@qflow/checkers';
import { at, crash, experiment, pause, register, seconds, terminate } from '@qflow/core';
import { registerSafety } from '../register-safety.ts';

const leader = { nodes: 'leader' } as const;
const follower = { nodes: { role: 'follower', count: 1 } } as const;
const round = [crash(leader), crash(follower), pause(leader), pause(follower), terminate(leader)];
const faults = [...round, ...round, ...round];
const EVERY_MS = 1_200;

export const recoveryTimeAnalysis = experiment({
  name: 'nodes/recovery-time-analysis',
  question: 'How long does the cluster take to notice each kind of failure, and to serve again?',
  expectation:
    'After each of three rounds of crashes, pauses and stops, the other nodes take over within three seconds.',
  about: 'leader',

  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 30 }),
  baselineMs: seconds(1.5),
  harmMs: faults.length * EVERY_MS,
  timeline: faults.map((fault, place) => at(200 + place * EVERY_MS, fault, { lastsMs: 300, awaitsFailover: true })),
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 200, phase: 'harm' }),
  ],
  answeredBy: ['recovered'],
});
