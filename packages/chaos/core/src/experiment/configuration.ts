import type { Json } from '@qflow/checkers';
import * as z from 'zod';
import { conditionsSchema } from '../cluster/conditions.ts';

const positiveMs = z.number().positive();
const json = z.json() as unknown as z.ZodType<Json>;

/** One entry of a timeline as data. What does not apply is null, so that nothing is absent by mistake. */
export const entryDataSchema = z.strictObject({
  label: z.string().nullable(),
  starts: z.union([
    z.strictObject({ atMs: z.number().min(0) }),
    z.strictObject({
      afterMs: z.number().min(0),
      when: z.strictObject({
        event: z.string().min(1),
        nth: z.int().positive(),
        where: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])),
      }),
      /** Where the event has not come by then, the fault does. Absent: it waits for the event. */
      orWithinMs: positiveMs.optional(),
    }),
  ]),
  /** As the catalogue of faults, or the experiment itself, knows it. */
  fault: z.looseObject({ kind: z.string().min(1) }),
  lastsMs: positiveMs.nullable(),
  repeats: z.strictObject({ everyMs: positiveMs, times: z.int().positive() }).nullable(),
  /** As in `TimelineEntry`; optional, since stored runs lack them. */
  quiet: z.literal(true).optional(),
  whenReady: z.literal(true).optional(),
});

/** Everything of an experiment that a run may have otherwise: data, so that it is drawn, printed, shrunk and replayed. */
export const runConfigurationSchema = z.strictObject({
  nodes: z.int().min(1).max(64),
  /** How many of the nodes clients ask first. */
  clients: z.int().min(1).max(64),
  /** Null: the environment's usual world. */
  conditions: conditionsSchema.nullable(),
  /** Null: the experiment's own, where that cannot be written down. */
  workload: z.strictObject({ name: z.string(), options: z.record(z.string(), json) }).nullable(),
  baselineMs: positiveMs,
  harmMs: positiveMs,
  timeline: z.array(entryDataSchema),
  /** As in the experiment; absent: as the timeline is written. */
  order: z.literal('drawn').optional(),
  /** A longer `duration` repeats the timeline. Absent: it stretches the timeline, as stored runs expect. */
  hasRounds: z.literal(true).optional(),
  /** Clients ask nothing more once the harm is over: no later request wakes whoever forgot to go on. Absent: they go on asking. */
  endsQuietly: z.literal(true).optional(),
  /** Clients stop asking at `harmMs`, though some nodes stay dead for longer. Meanwhile the others are looked at. */
  endsBare: z.literal(true).optional(),
  /**
   * The stored name of a permanent fault. Faults without `lastsMs` stay in force after all others, until the healthy nodes have caught up and answered every read. Clients stop
   * asking so long after the harm began.
   */
  siege: z.strictObject({ asksForMs: positiveMs }).optional(),
  /** Generated for a real environment: the checks that `needVirtualTime` are left out. */
  isRealTime: z.literal(true).optional(),
  /** Any number of nodes may be harmed at once, where the experiment says `survivesOutages`. */
  isOutage: z.literal(true).optional(),
  /**
   * Whether a missed bound of time is a failure. The bounds of an experiment are meant for its own world: in a drawn one
   * it is undecided, unless the system stands still for good.
   */
  isTimed: z.boolean(),
});

export type EntryData = z.infer<typeof entryDataSchema>;
export type RunConfiguration = z.infer<typeof runConfigurationSchema>;
