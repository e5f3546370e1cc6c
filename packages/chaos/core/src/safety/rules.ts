import * as z from 'zod';
import { coverageSchema } from '../baseline/coverage.ts';
import { damageSchema } from '../baseline/damage.ts';
import { stopConditionSchema } from '../experiment/stop-condition.ts';

const labels = z.record(z.string().min(1), z.string());

/** As the check of an entry, it accepts every finding: the run is to record them. */
export const EVERY_CHECK = '*';

/** A known failure. Its check still runs, and decides nothing. */
const acceptedSchema = z.strictObject({
  check: z.string(),
  /** Absent: all findings of the check. */
  finding: z.string().optional(),
  /** With it the entry accepts this damage, whatever the id of its finding is, and no other. */
  damage: z.array(damageSchema).optional(),
  isExpired: z.literal(true).optional(),
  why: z.string(),
  /** Names of experiments and suites. Absent: all. */
  in: z.array(z.string()).optional(),
});

/** What the user demands of every run besides the settings, whatever an experiment says. Data: it stands in a file. */
export const safetyRulesSchema = z.strictObject({
  /** Labels that every node of a cluster has to carry, or nothing of it is harmed. */
  requiredLabels: labels.default({}),
  /** Names of nodes and services that nothing may harm. */
  protectedNodes: z.array(z.string().regex(/^[\w.-]+$/, 'must name a node or a service, such as n1 or db')).default([]),
  /** Watched in addition to those of each experiment. */
  stopConditions: z.array(stopConditionSchema).default([]),
  /** After so many experiments in a row that were aborted for safety, nothing more is injected in the run. */
  stopAfterAborts: z.int().positive().default(2),
  accept: z.array(acceptedSchema).optional(),
  baseline: coverageSchema.optional(),
});

export type SafetyRules = Readonly<z.infer<typeof safetyRulesSchema>>;

export const defaultSafetyRules: SafetyRules = safetyRulesSchema.parse({});
