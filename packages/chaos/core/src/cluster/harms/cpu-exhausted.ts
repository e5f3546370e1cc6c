import * as z from 'zod';
import type { LastingHarm } from './harm.ts';

/** A node is left `share` of one core. Its account is `{ isLimited }`, with the environment's measurements beside it. */
export const cpuExhausted = {
  name: 'resources.cpu',
  command: 'taskset binds the node to one core, and busy loops compete for that core; undone by ending them',
  undone: 'end the busy loops, and give the node its cores back',
  ends: 'resources.cpu-restored',
  by: 'environment',
  program: 'taskset',
  isOfMachine: true,
  level: z.strictObject({ share: z.number().min(0.02).max(0.5) }),
  example: { share: 0.5 },
  left: (node) => `the CPU of ${node} is limited`,
} as const satisfies LastingHarm;
