import * as z from 'zod';
import { withoutRemovedKeys } from './migrate.ts';

/**
 * The gravest first. `data`: lost, doubled or foreign. `crash`: also a hang or an outage. `other`: its check has no category.
 * `leftover`: a transaction, a lock or a key that outlives its request.
 */
export const consequences = ['data', 'crash', 'other', 'leftover', 'minor'] as const;

export type Consequence = (typeof consequences)[number];

/** The gravest first. */
export const levels = ['wrong-data', 'error', 'note'] as const;

export type Level = (typeof levels)[number];

const levelsByConsequence: Readonly<Record<Consequence, Level>> = {
  data: 'wrong-data',
  crash: 'error',
  other: 'error',
  leftover: 'error',
  minor: 'note',
};

/** A level depends on nothing else, such as the source of a finding or its status. */
export const levelOf = (consequence: Consequence): Level => levelsByConsequence[consequence];

/** A log may name a function without its file, or a line without its function. */
const frameSchema = z.strictObject({
  function: z.string().optional(),
  /** From the root of its repository, or else from the working directory. */
  file: z.string().optional(),
  line: z.int().positive().optional(),
});

const codePlaceSchema = frameSchema.extend({
  /** The whole statement that is sent there, without literals. Absent: an error was thrown there. */
  call: z.string().optional(),
  /** The text of its line. */
  source: z.string().optional(),
  /** Its part in the finding, as a sentence. */
  remark: z.string().optional(),
  /** The read that has lost a race. */
  isCheck: z.literal(true).optional(),
  /** The nearest first. */
  callers: z.array(frameSchema).optional(),
  /** Under `--since`: the innermost line of its stack that has changed. */
  changed: frameSchema.optional(),
});

/** The libraries in whose terms a fix is given. `sql` stands for statements that the project writes itself. */
const dataLibraries = [
  'django',
  'sqlalchemy',
  'prisma',
  'prisma-8',
  'typeorm',
  'sequelize',
  'drizzle',
  'knex',
  'mongoose',
  'mongodb-driver',
  'sql',
] as const;

const fixChangeSchema = frameSchema.extend({
  /** A transaction begins at its line. `open-transaction` moves calls into one that their request already has on another connection. */
  kind: z.enum(['lock', 'transaction', 'open-transaction', 'unique-index', 'serializable']),
  /** Of a lock or an index. */
  table: z.string().optional(),
  /** Of an index. */
  columns: z.array(z.string()).optional(),
  /** Of a lock: the read, without literals. */
  call: z.string().optional(),
  /** Of a transaction: its last write. */
  until: frameSchema.optional(),
  /** The commits before that write, which have to go. */
  commits: z.array(frameSchema).optional(),
  /** The line that sends the read of a lock, or the first statement of a serializable transaction, where that is not its own line. */
  sentAt: frameSchema.optional(),
  /** Lines on its way that other code runs too. They have to work as before for that code. */
  shared: z.array(frameSchema).optional(),
  /** Of a serializable transaction: it exists, and only gets that level. */
  isOpen: z.literal(true).optional(),
  /** Of a lock by a query of its own: later reads may still see an older snapshot, as on MySQL. */
  hasSnapshot: z.literal(true).optional(),
  library: z.enum(dataLibraries),
  /** The way in which that library is used there, such as `join` or `own query`. */
  form: z.string().optional(),
  /** The change in the terms of that library, such as `select_for_update()`. */
  code: z.string(),
});

/** Changes under which all failing cases of a finding have passed, and the runs without a race or a fault have stayed the same. */
const triedFixSchema = z.strictObject({
  changes: z.array(fixChangeSchema),
  /** The errors that the database then gives to the loser of a race, and that the application has to handle. */
  newErrors: z.array(z.enum(['duplicate', 'serialization'])).optional(),
});

/** The reason why a finding has only advice. */
const notTriedSchema = z.strictObject({
  cause: z.enum(['not-repeatable', 'no-repair', 'still-fails', 'outside-call', 'shared-code', 'lock-order', 'no-time']),
  /** As a sentence. */
  why: z.string(),
});

/** One cause, however many cases and experiments have it. Its evidence stands in the failed checks of these experiments. */
const currentSchema = z.strictObject({
  /** The same with other seeds and on other machines. */
  id: z.string(),
  /** Only a `new` finding fails its experiment. A `warning` is a note, or lies on a path that the baseline file lists as unreached. */
  status: z.enum(['new', 'warning', 'accepted']),
  check: z.string(),
  consequence: z.enum(consequences),
  /** Follows from the consequence. */
  level: z.enum(levels).optional(),
  /** Holds no value of a row or a request but the state of a job, whereas `summary` may. */
  title: z.string(),
  summary: z.string(),
  experiments: z.array(z.string()),
  places: z.array(codePlaceSchema),
  /** The project's tests whose requests show it. */
  tests: z.array(z.string()).optional(),
  /** The advice in words: the tried fix, or else the cause that the calls show. */
  cure: z.string().optional(),
  fix: triedFixSchema.optional(),
  notTried: notTriedSchema.optional(),
  /** The line of the configuration that would excuse it, or the reason why it only warns. */
  excuse: z.string().optional(),
  /** The damage that the baseline file lacks, and whether its path was tested before. It holds no value. */
  whyNew: z.string().optional(),
  /** The user's reason to accept it. */
  why: z.string().optional(),
  again: z.string(),
});

export const findingSchema = z.preprocess(withoutRemovedKeys, currentSchema);

export type Frame = z.infer<typeof frameSchema>;
export type CodePlace = z.infer<typeof codePlaceSchema>;
export type DataLibrary = (typeof dataLibraries)[number];
export type FixChange = z.infer<typeof fixChangeSchema>;
export type TriedFix = z.infer<typeof triedFixSchema>;
export type NotTried = z.infer<typeof notTriedSchema>;
export type Finding = z.infer<typeof findingSchema>;

/** Whether a finding fails the run. @param from the lowest level that does, as `--fail-on` sets it */
export function failsRun({ status, consequence }: Finding, from: Level = 'error'): boolean {
  if (from === 'note') return status !== 'accepted';
  return status === 'new' && (from === 'error' || levelOf(consequence) === 'wrong-data');
}

/** The name of the check, and FNV-1a of the traits that tell its causes apart. Users store these ids, so neither may change. */
export function findingId(check: string, traits: readonly string[]): string {
  let hash = 0x811c9dc5;
  for (const character of traits.join('\n')) hash = Math.imul(hash ^ character.codePointAt(0)!, 0x01000193);
  return `${check}-${(hash >>> 0).toString(16).padStart(8, '0')}`;
}

/** Undefined for a text that is no id. */
export const checkOfFinding = (id: string): string | undefined => /^(.+)-[0-9a-f]{8}$/.exec(id)?.[1];
