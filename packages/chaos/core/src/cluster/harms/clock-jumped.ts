import * as z from 'zod';
import type { LastingHarm } from './harm.ts';

/** The wall clock of a node's processes is off, without their help. Their monotonic clock, and the machine's clocks, are right. */
export const clockJumped = {
  name: 'clocks.jump',
  command: "a patch of the vDSO in the node's own processes, through /proc/PID/mem; undone by removing it",
  undone: 'remove the clock offset; it also ends with the processes',
  ends: 'clocks.correct',
  by: 'environment',
  isOfMachine: true,
  level: z.strictObject({ aheadMs: z.number() }),
  example: { aheadMs: 60_000 },
  left: (node) => `the clock of ${node} is wrong`,
} as const satisfies LastingHarm;
