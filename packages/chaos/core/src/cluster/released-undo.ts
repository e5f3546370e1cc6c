import * as z from 'zod';
import { killed } from './harms/killed.ts';
import { paused } from './harms/paused.ts';
import { harmNamed } from './harms/table.ts';
import { processIdentitySchema } from './process-identity.ts';

/** Kinds of undo that earlier versions wrote → the harm that each lifts. */
const liftedBy = {
  'processes.hasten': 'processes.slow',
  'trace.disarm': 'trace.arm',
  'disks.wipe': 'disks.flip',
  'disks.hasten': 'disks.slow',
  'clocks.correct': 'clocks.skew',
  'disks.free': 'disks.fill',
  'resources.restore': 'resources.descriptors',
  'links.remove': 'links.cut',
  'byzantine.relent': 'byzantine.lie',
  'steps.abort': 'steps.run-away',
} as const;

const kinds = Object.keys(liftedBy) as [keyof typeof liftedBy, ...(keyof typeof liftedBy)[]];

/** Journals that people have left are read for good, and so are faults of their own that undo in these words. */
export const releasedUndoSchema = z
  .strictObject({
    undo: z.enum(kinds),
    node: z.string().optional(),
    rule: z.string().optional(),
    owner: z.string().optional(),
    process: processIdentitySchema.optional(),
    file: z.string().nullable().optional(),
    descriptors: z.int().positive().optional(),
  })
  .refine(({ node, rule, owner }) => [node, rule, owner].some((one) => one !== undefined), 'names nothing')
  .transform(({ undo, node, rule, owner, process, file, descriptors }) => ({
    undo: 'lift' as const,
    harm: liftedBy[undo],
    on: node ?? rule ?? owner ?? '',
    ...(process === undefined ? {} : { process }),
    ...(typeof file === 'string' ? { file } : {}),
    ...(descriptors === undefined ? {} : { descriptors }),
  }));

/** What each kind of undo does that earlier versions wrote, in words. */
export const describeUndo: Readonly<Record<string, string>> = {
  'processes.resume': paused.undone,
  'processes.start': killed.undone,
  'processes.launch': 'start again the attached nodes that were killed, by their own commands',
  'processes.end': 'end exactly these processes (SIGKILL)',
  ...Object.fromEntries(Object.entries(liftedBy).map(([kind, harm]) => [kind, harmNamed(harm)?.undone ?? kind])),
  'byzantine.relent': 'make the ports of the nodes honest again',
  'steps.abort': 'start no more such flows, and abort those under way',
};
