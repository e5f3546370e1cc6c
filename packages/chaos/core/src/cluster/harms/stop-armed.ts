import * as z from 'zod';
import type { LastingHarm } from './harm.ts';

/** Stands for every kind of event, in simulation. */
export const anyEvent = '*';
/** Stands for every kind of event that the node has hardly ever reported, in simulation. It reports these while it mends something. */
export const rareEvent = '?';

/** An exact moment: the node stops its own process at the `nth` such event from now on. */
export interface ArmedStop {
  readonly event: string;
  readonly nth: number;
  /** Only events whose value has these fields count. */
  readonly where?: Readonly<Record<string, string | number | boolean>> | undefined;
}

/** A node that is gone is armed for its next life, from its first moment on. */
export const stopArmed = {
  name: 'trace.arm',
  command: 'an entry in the harm.json of the node, which then sends itself SIGSTOP; undone by kill -CONT',
  undone: 'disarm the stops, and resume exactly the stopped processes (SIGCONT)',
  ends: 'trace.disarm',
  by: 'node',
  stops: true,
  startsWithLife: true,
  level: z.strictObject({
    event: z.string().min(1),
    nth: z.int().min(1),
    where: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])).optional(),
  }),
  example: { event: 'said', nth: 2 },
  left: (node) => `${node} will stop itself at an event`,
} as const satisfies LastingHarm<string, ArmedStop>;
