import { rerunSchema, resultSchema, verdictSchema } from '@qflow/core';
import * as z from 'zod';
import { MAX_SHARDS } from '../request/shard.ts';

const count = z.int().nonnegative();
/** `merge` writes these files, so a name cannot leave its folder. */
const failureFile = z.string().regex(/^failures[\\/]\w[\w.-]*\.json$/);

/** The fields of `seeds.json` that differ from shard to shard. */
const seedsSchema = z.looseObject({
  runs: count,
  virtualMs: z.number(),
  fingerprint: z.string().regex(/^[0-9a-f]{16}$/),
  verdicts: z.partialRecord(verdictSchema, count),
  notPassed: z.array(
    z.looseObject({
      experiment: z.string(),
      verdict: verdictSchema,
      cause: z.string(),
      count,
      firstSeed: count,
      outcome: z.looseObject({ reason: z.string() }),
      replay: z.string(),
      file: failureFile.exactOptional(),
      flags: z.string().exactOptional(),
      replaysFile: z.boolean().exactOptional(),
      shrunk: z
        .object({
          file: failureFile,
          lines: z.array(z.string()).min(1).readonly(),
          comparison: z.string().default('as in its shard'),
        })
        .exactOptional(),
    }),
  ),
  regressions: z
    .array(z.object({ experiment: z.string(), seed: count, what: z.string(), replay: z.string() }))
    .readonly()
    .optional(),
  suffered: z.record(z.string(), count),
  marks: z.record(z.string(), count),
});

const seedsPart = z.object({
  kind: z.literal('seeds'),
  document: seedsSchema,
  /** A signal or the kill switch ended the shard. */
  isCutShort: z.boolean(),
  hasResidue: z.boolean(),
  /** With `--against`: the runs in which the other build was lost. */
  uncompared: count,
  /** The journals that the document names. */
  files: z.record(failureFile, z.string()),
});

const findingFile = z.string().regex(/^failures\/\w[\w-]*\.yaml$/);

/** Of a search or a range of seeds on a real system. */
const searchPart = seedsPart.pick({ isCutShort: true, hasResidue: true }).extend({
  kind: z.literal('search'),
  document: z.looseObject({
    faults: z.record(z.string(), z.object({ injected: count, verified: count })),
    findings: z.array(
      z.looseObject({
        experiment: z.string(),
        check: z.string(),
        reason: z.string(),
        runs: z.array(z.string()).readonly(),
        again: z.string(),
        rerun: rerunSchema.exactOptional(),
        file: findingFile.exactOptional(),
      }),
    ),
    runs: z.array(z.looseObject({ verdict: verdictSchema })),
    exitCode: count,
  }),
  files: z.record(findingFile, z.string()),
});

const outage = z.object({ fromMs: z.number(), toMs: z.number(), isOver: z.boolean() });
const samples = z.object({ outages: z.array(outage).readonly(), observedMs: z.number(), due: count, served: count });

const experimentsPart = z.object({
  kind: z.literal('experiments'),
  /** Those of all shards. */
  planned: z.array(z.object({ id: z.string(), question: z.string(), expectation: z.string(), clusterSize: count })),
  result: resultSchema,
  figures: z.array(z.object({ id: z.string(), executionMs: z.number(), samples })),
});

/** `shard.json`: all that `merge` needs of one shard. */
export const shardFileSchema = z
  .object({
    schemaVersion: z.literal(1),
    index: z.int().min(1),
    count: z.int().max(MAX_SHARDS),
    /** Equal in all shards of a run. */
    run: z.looseObject({ strict: z.boolean() }),
    part: z.discriminatedUnion('kind', [seedsPart, searchPart, experimentsPart]),
  })
  .refine((shard) => shard.index <= shard.count, { path: ['index'], error: 'is above the count' });

export type ShardFile = z.infer<typeof shardFileSchema>;
export type SearchPart = z.infer<typeof searchPart>;
export type SeedsPart = z.infer<typeof seedsPart>;
export type ExperimentsPart = z.infer<typeof experimentsPart>;
