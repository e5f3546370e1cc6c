import * as z from 'zod';
import { commandUndoSchema } from './commands.ts';
import { processIdentitySchema as process } from './process-identity.ts';

/**
 * What brings back how things were, as data: written to the journal and synced before the harm is done, so that
 * another process can carry it out. Keyed on what was captured at that time; never looked up again.
 */
export const undoSchema = z.discriminatedUnion('undo', [
  /** SIGCONT to exactly this process; done already when it is gone. */
  z.strictObject({ undo: z.literal('processes.resume'), process }),
  /** Start the node again over its disk, if it is not running. A cluster that the run deployed is ended instead once the framework is gone. */
  z.strictObject({ undo: z.literal('processes.start'), node: z.string() }),
  /**
   * Start again a node of a cluster that the run attached to: done already when `process` runs, or one that carries `key`.
   * Due only while a journal holds a `processes.start` of that node, so that what others ended is left to them.
   */
  z.strictObject({
    undo: z.literal('processes.launch'),
    node: z.string(),
    process,
    key: z.string(),
    /** The private file with its arguments, variables, user and output. Absent: `command` is complete. */
    recipe: z.string().optional(),
    command: z.strictObject({
      executable: z.string(),
      arguments: z.array(z.string()).readonly(),
      environment: z.record(z.string(), z.string()).readonly(),
      directory: z.string(),
    }),
  }),
  /** Ends exactly this process: written when the run starts it, so that nothing outlives a killed framework. */
  z.strictObject({ undo: z.literal('processes.end'), process }),
  /** Lifts harm of the table from a node, or from whatever else it is on. Done already when `process` is gone. */
  z.strictObject({
    undo: z.literal('lift'),
    /** Absent: all that the file holds. */
    harm: z.string().optional(),
    on: z.string(),
    process: process.optional(),
    /** Where the node reads that it is to be harmed so, for whoever lifts it without the framework. */
    file: z.string().optional(),
    /** The limit of open files that the process had, for the same. */
    descriptors: z.int().positive().optional(),
    /** The limit of memory that it had, in bytes, null for none, for the same. */
    dataBytes: z.int().positive().nullable().optional(),
    /** The fault cannot outlive the cluster's processes. Without this or `process`, the entry stays open until it is verified. */
    endsWithCluster: z.literal(true).optional(),
  }),
  commandUndoSchema,
]);

/** @throws TypeError in one line, for the author of a fault */
export function parsedUndo(wanted: Undo): Undo {
  const { data, error } = undoSchema.safeParse(wanted);
  if (data !== undefined) return data;
  const [issue] = error.issues;
  const why =
    issue === undefined || issue.path[0] === 'undo'
      ? `no watchdog knows this kind; use { undo: 'command', run, verify }`
      : [issue.path.join('.'), issue.message].filter((part) => part !== '').join(': ');
  throw new TypeError(`the undo "${wanted.undo}" is not valid: ${why}`);
}

export type Undo = z.infer<typeof undoSchema>;
export type Lift = Extract<Undo, { readonly undo: 'lift' }>;

/** Says that harm is gone: now, or before anybody undid it, as a stopped process that was killed is not stopped any more. */
export type Lifted = (when?: 'before') => void;
