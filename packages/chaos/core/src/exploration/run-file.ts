import * as z from 'zod';
import { runConfigurationSchema } from '../experiment/configuration.ts';
import { faultRecordSchema, verdictSchema } from '../result/result.ts';
import { safetyRulesSchema } from '../safety/rules.ts';
import { Misuse } from '../settings/misuse.ts';
import { settingsSchema } from '../settings/settings.ts';

export const runFileFormat = 'qflow-chaos-run';
/** Of the format. A file of another one is refused: what it left out might decide. */
export const runFileVersion = 2;

/** One simulated run, written down so that it can be had again: all that decides it, and what came of it. */
export const runFileSchema = z.strictObject({
  format: z.literal(runFileFormat),
  formatVersion: z.literal(runFileVersion),
  /** Which program made it: its version, and a digest over all of its code. */
  program: z.strictObject({ version: z.string(), build: z.string() }),
  experiment: z.string(),
  environment: z.string(),
  /** Name in the catalogue of targets: another one where the system was broken on purpose. */
  target: z.strictObject({ name: z.string(), version: z.string() }),
  seed: z.int().min(0).max(0xffff_ffff),
  settings: settingsSchema,
  /** What the user demanded of every run. */
  rules: safetyRulesSchema,
  /** Null: the experiment's own. */
  configuration: runConfigurationSchema.nullable(),
  /** `duration` repeated the experiment's own timeline. Without this key, it stretched the timeline, however far. */
  hasRounds: z.literal(true).optional(),
  /** The faults as they resolved: whom they hit, and when. A record, not an order: replay draws them again. */
  timeline: z.array(
    faultRecordSchema.pick({
      fault: true,
      description: true,
      nodes: true,
      asked: true,
      injectedAtMs: true,
      healedAtMs: true,
    }),
  ),
  outcome: z.strictObject({
    verdict: verdictSchema,
    reason: z.string(),
    failedChecks: z.array(z.string()),
    fingerprint: z.string().nullable(),
  }),
});

export type RunFile = z.infer<typeof runFileSchema>;

export const printRunFile = (file: RunFile): string => `${JSON.stringify(file, undefined, 2)}\n`;

const whereJournalsAre = 'journals are "run.json" beside the history of a run, and what stands in "failures"';

/** Reads a run's file. @param name for messages. @throws Misuse in one line, when it is none, or not whole */
export function parseRunFile(text: string, name: string): RunFile {
  const refuse = (why: string): Misuse => new Misuse(name, `${name}: ${why}`);
  if (text.trim() === '') throw refuse('the file is empty; a run leaves a whole JSON object');

  let said: unknown;
  try {
    said = JSON.parse(text);
  } catch {
    const isCut = text.trimStart().startsWith('{') && text.split('{').length > text.split('}').length;
    throw refuse(
      isCut
        ? 'it is cut off: the JSON ends in the middle; run the seed again to have it whole'
        : `it is not the journal of a run, nor any JSON; ${whereJournalsAre}`,
    );
  }

  const { format, formatVersion } = (said ?? {}) as Partial<Record<'format' | 'formatVersion', unknown>>;
  if (format !== runFileFormat) {
    throw refuse(`it is not the journal of a run; ${whereJournalsAre}`);
  }
  if (formatVersion !== runFileVersion) {
    throw refuse(
      `it is of version ${JSON.stringify(formatVersion ?? null)} of its format, and this program reads version ${runFileVersion}; run the seed again with this program`,
    );
  }
  const checked = runFileSchema.safeParse(said);
  if (checked.success) return checked.data;
  const [issue] = checked.error.issues;
  throw refuse(`${issue?.path.join('.') || 'the whole'}: ${issue?.message ?? 'not understood'}`);
}
