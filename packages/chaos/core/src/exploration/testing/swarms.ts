import { experiment } from '../../experiment/define.ts';
import { register } from '../../workloads/register.ts';

export const swarm = experiment({
  name: 'distributed/anything',
  question: '?',
  expectation: '!',
  cluster: { nodes: 4 },
  workload: register({ ratePerSecond: 20 }),
  baselineMs: 1_000,
  harmMs: 6_000,
  isSwarm: true,
  timeline: [],
  recovery: { withinMs: 10_000 },
  checks: [{ name: 'holds', check: () => ({ verdict: 'pass' }) }],
});

export const hardy = experiment({ ...swarm, survivesOutages: true });

export const tolerance = (size: number): number => Math.floor((size - 1) / 3);
