import * as z from 'zod';
import { damageSchema, pairingSchema } from '../baseline/damage.ts';
import { earlierEndpointSchema } from '../baseline/tested-path.ts';
import { runConfigurationSchema } from '../experiment/configuration.ts';
import { leftOutSchema } from '../experiment/experiment.ts';
import { obstacleKinds } from '../experiment/obstacle.ts';
import { caseSchema, testsSchema } from './case.ts';
import { chainSchema } from './chain.ts';
import { endpointSchema } from './endpoint.ts';
import { findingSchema } from './finding.ts';
import { migrateResult, withMigratedSummary } from './migrate.ts';
import { patternSchema } from './pattern.ts';
import { rerunSchema } from './replay.ts';

/** Everything a run found out, as one JSON document: `result.json`. Reports are functions of it and recompute nothing. */
const json: z.ZodType<unknown> = z.unknown();
export const verdictSchema = z.enum(['pass', 'fail', 'aborted', 'inconclusive', 'not-runnable']);

/** A number with its unit and how many samples it rests on; null with the reason when there is nothing to say. */
export const metricSchema = z.strictObject({
  value: z.number().nullable(),
  unit: z.string(),
  /** How many samples. */
  n: z.int().nonnegative(),
  /** 95 % confidence interval, where the value is a mean or a share. */
  interval: z.tuple([z.number(), z.number()]).nullable(),
  /** Why the value is null. */
  reason: z.string().optional(),
  /** Where the value is null and yet known to be greater than this: what was timed was not over. */
  atLeast: z.number().optional(),
  /** What the number means, in one sentence. */
  definition: z.string(),
});

export const proofSchema = z.strictObject({
  proved: z.boolean(),
  evidence: json.optional(),
  reason: z.string().optional(),
});

export const faultRecordSchema = z.strictObject({
  fault: z.string(),
  /** As the fault states it. Absent: reports quote the description. */
  wording: z.union([z.strictObject({ nodes: z.string() }), z.strictObject({ cluster: z.string() })]).optional(),
  description: z.string(),
  nodes: z.array(z.string()),
  /** The links between nodes that it was on. Only for link faults on a target with services. */
  links: z.array(z.strictObject({ from: z.string(), to: z.string() })).optional(),
  /** As the experiment and the settings asked for it. */
  asked: json,
  /** As it resolved: nodes, times, options. Null when it was never injected, with the reason. */
  effective: json.nullable(),
  reason: z.string().optional(),
  /** It only widened the window for another fault, so its verification decides nothing. */
  isAuxiliary: z.literal(true).optional(),
  /** Milliseconds since the run's start on the history's clock. */
  injectedAtMs: z.number().nullable(),
  healedAtMs: z.number().nullable(),
  /** When the signal was sent, where the injection waited for requests to be under way. */
  signalAtMs: z.number().optional(),
  /** When its removal began; `healedAtMs` is when that was complete. */
  removalAtMs: z.number().optional(),
  /** Its removal started processes again. */
  isRestarted: z.literal(true).optional(),
  /**
   * It ended before its removal, and was last seen at `atMs`. `exit`: with its process. `escape`: a process that it had not reached was
   * serving. `verify`: its own verification no longer showed it.
   */
  lapse: z.strictObject({ atMs: z.number(), cause: z.enum(['exit', 'escape', 'verify']) }).optional(),
  /** No call shows while it lasts, since a port is closed or the load is paused. Only on a target with services. */
  hidesCalls: z.literal(true).optional(),
  /** The application's calls that met it, for a fault on a dependency. Null: some did, and they cannot be counted. */
  calls: z.int().nonnegative().nullable().optional(),
  proof: proofSchema,
  healed: proofSchema,
});

/** `other`: the check does not state its category. */
const failureCategory = z.enum(['safety', 'liveness', 'durability', 'recovery', 'residue', 'performance', 'other']);
const severity = z.enum(['critical', 'major', 'minor']);

export const checkResultSchema = z.strictObject({
  name: z.string(),
  /** The property that holds when it passes. */
  meaning: z.string().optional(),
  category: failureCategory.optional(),
  /** These two only where it failed, and as far as the check states them. */
  severity: severity.optional(),
  advice: z.string().optional(),
  verdict: z.enum(['pass', 'fail', 'inconclusive']),
  reason: z.string().optional(),
  /** It missed a bound while the host was starved, so it is inconclusive. */
  isHostStarved: z.literal(true).optional(),
  evidence: z.array(json),
});

/** One second of the workload as its clients saw it; operations stand in the bucket of their intended start. */
export const seriesBucketSchema = z.strictObject({
  /** Start of the bucket, milliseconds since the run's start on the history's clock. */
  atMs: z.number(),
  /** Served: `ok`, or the answer that an expectation did not hold. */
  ok: z.int().nonnegative(),
  fail: z.int().nonnegative(),
  info: z.int().nonnegative(),
  /** Milliseconds from the intended start to the answer, of operations that were served; null when there were none. */
  p50: z.number().nullable(),
  p99: z.number().nullable(),
});

/** A part of the workload, second by second: a number for each bucket of the whole series. */
export const seriesPartSchema = z.strictObject({
  by: z.enum(['node', 'operation']),
  /** The node that answered or was asked, or what was asked for. */
  name: z.string(),
  served: z.array(z.int().nonnegative()),
  /** Failed, or of unknown outcome. */
  unserved: z.array(z.int().nonnegative()),
  /** Milliseconds, as in the whole series. */
  p99: z.array(z.number().nullable()),
});

/** An interval in milliseconds since the run's start. Where `isOver` is false, it lasted beyond `toMs`. */
const intervalSchema = z.strictObject({ fromMs: z.number(), toMs: z.number(), isOver: z.boolean() });

export const phaseSchema = z.strictObject({ phase: z.string(), startedAtMs: z.number(), endedAtMs: z.number() });

/** Progress after the last heal, and whether there could have been any. Times in milliseconds; nodes by name. */
export const livenessSchema = z.strictObject({
  /** The bound: the experiment's own time to recover. */
  withinMs: z.number(),
  /** From the last heal to the first answer to an operation that fell due after it; null when there was none. */
  firstServedAfterMs: z.number().nullable(),
  madeProgress: z.boolean(),
  /** How many nodes have to take part for anything to be decided. */
  needed: z.int(),
  /** Those that answered when the time was over, or all was well again. */
  alive: z.array(z.string()),
  /** Of these, those in a condition to take part in decisions. */
  able: z.array(z.string()),
  /** Of these, the most that all reached each other. */
  connected: z.array(z.string()),
  /** Whether as many as needed were alive, able and connected. */
  could: z.boolean(),
  /** The same in words. */
  summary: z.string(),
});

export const resilientBehaviorSchema = z.strictObject({
  experiment: z.string(),
  behavior: z.string(),
  /** The engine's own word for what recovered it (view-change, catch-up, …), from its events. */
  mechanism: z.string().optional(),
  evidence: json.optional(),
});

export const failurePointSchema = z.strictObject({
  experiment: z.string(),
  category: failureCategory,
  severity,
  components: z.array(z.string()),
  description: z.string(),
  evidence: z.array(json),
});

/** A request meets a fault if it is under way at any time between the injection and the end of the removal, or its `lapse`. */
const underFaultsSchema = z.strictObject({
  /** How many requests met a verified fault. */
  requests: z.int().nonnegative(),
  byFault: z.array(
    z.strictObject({
      /** The description of a fault. Its rounds count together. */
      fault: z.string(),
      responses: z.array(
        z.strictObject({
          operation: z.string(),
          /** An HTTP status, or else `ok`, `timeout`, `refused`, `reset`, `error` or `unknown`. */
          response: z.string(),
          count: z.int().positive(),
        }),
      ),
    }),
  ),
});

const attemptSchema = z.strictObject({ verdict: verdictSchema, reason: z.string() });

const starvedAttemptSchema = attemptSchema.extend({ environment: z.string(), ratePerSecond: z.number() });

export const detailSchema = z.strictObject({
  id: z.string(),
  question: z.string(),
  expectation: z.string(),
  verdict: verdictSchema,
  /** One sentence; for a pass, what was shown. */
  reason: z.string(),
  /** The reason without its particulars, where no check has failed: the name of an undecided check, or the kind of obstacle. */
  cause: z.string().optional(),
  seed: z.number(),
  /** Digest over all events of a simulated run; null on real processes, which do not replay. */
  fingerprint: z.string().nullable(),
  clusterSize: z.int(),
  /** What it was configured with, where that was not the experiment's own. */
  configuration: runConfigurationSchema.optional(),
  /** What the settings resolved to for this experiment. */
  settings: z.record(z.string(), json),
  startedAt: z.string(),
  durationMs: z.number(),
  /** The history's clock at the run's start: times in evidence are nanoseconds on it. Absent when nothing was run. */
  startNs: z.number().optional(),
  phases: z.array(phaseSchema),
  faults: z.array(faultRecordSchema),
  /** Absent when nothing was run. */
  underFaults: underFaultsSchema.optional(),
  /** Of the suites `races` and `calls`, in place of `faults`. */
  cases: z.array(caseSchema).optional(),
  checks: z.array(checkResultSchema),
  /** Failed checks that no promise stands behind. They are not among `checks`, and decide nothing. Absent: none. */
  warnings: z.array(checkResultSchema).optional(),
  /** Failed checks that the file accepts, with its reason. They are not among `checks`, and decide nothing. Absent: none. */
  accepted: z
    .array(
      checkResultSchema.extend({
        why: z.string(),
        /** Present where its entry names this finding, and not the whole check. */
        finding: z.string().optional(),
      }),
    )
    .optional(),
  /** Of a failure: its verdict if all its findings were accepted. */
  withoutFindings: attemptSchema.optional(),
  tests: testsSchema.optional(),
  /** Of recorded traffic. */
  endpoints: z.array(endpointSchema).optional(),
  /** With `--for`: the endpoints that earlier runs have tested in full, or have seen fail. */
  earlier: z.array(earlierEndpointSchema).optional(),
  /** Only some of its cases gave an answer, so a finding that is absent may still exist. */
  isPartial: z.literal(true).optional(),
  /** Of tests and traffic: `--for` or `--quick` has limited its time. Reports call its pass partial. */
  isBounded: z.literal(true).optional(),
  /** What of the experiment could not be had of this target, though its question was answered without, and why. Absent: nothing. */
  leftOut: z.array(leftOutSchema).optional(),
  /** Of cases: the time of their waits, by name. */
  waitsMs: z.record(z.string(), z.number()).optional(),
  /** Of an inconclusive experiment: the system did not start, serve or give its data back, and no starved host explains that. */
  isCausedBySystem: z.literal(true).optional(),
  /** It missed its start, its steady state, a bound or the deadline of its faults while the host was starved. */
  isHostStarved: z.literal(true).optional(),
  /**
   * All attempts, if it was repeated because of a starved host. The other fields are those of the last one, and `artefacts` also names
   * the files of the earlier ones. After an attempt in simulation, `metrics` is empty and all times are virtual.
   */
  attempts: z.array(starvedAttemptSchema).min(2).optional(),
  /** The experiments that its deployment had served, and both attempts if it was repeated on a fresh one. Absent: neither. */
  reuse: z
    .strictObject({ after: z.array(z.string()), reused: attemptSchema.optional(), fresh: attemptSchema.optional() })
    .optional(),
  /** The kind of reason why it was not runnable. */
  obstacle: z.enum(obstacleKinds).optional(),
  /** Absent when the run did not get as far as its recovery. */
  liveness: livenessSchema.optional(),
  /** Rare moments that it came through, by the names of the catalogue of marks. Absent when nothing was run. */
  marks: z.array(z.string()).optional(),
  metrics: z.record(z.string(), metricSchema),
  /** How the callers of a failed dependency behaved. Absent where no proxy recorded their calls. */
  patterns: z.array(patternSchema).optional(),
  /** What the charts of a report are drawn from. Absent when metrics were not collected. */
  series: z.array(seriesBucketSchema).optional(),
  /** All outages, of which MTTR and MTBF count the longest of each fault. Absent when metrics were not collected. */
  outages: z.array(intervalSchema).optional(),
  /** Each time from the removal of a fault until the system had recovered. The check of the recovery reports the longest. */
  recoveries: z.array(intervalSchema).optional(),
  /** Present where the run has read a chain, has made nodes Byzantine, or has found a fork. */
  chain: chainSchema.optional(),
  /** The series by node and by operation, where there are several. */
  seriesParts: z.array(seriesPartSchema).optional(),
  /**
   * Milliseconds from an abort until no harm was in force, and until what was restarted was ready too. Absent when the
   * run was not cut short, or some harm could not be taken back.
   */
  abort: z.strictObject({ harmRemovedMs: z.number(), readyMs: z.number() }).optional(),
  residue: z.array(z.strictObject({ kind: z.string(), what: z.string(), remedy: z.string() })),
  /** Relative to the run's directory. */
  artefacts: z.record(z.string(), z.string()),
  replay: z.string(),
  /** `replay` as data. */
  rerun: rerunSchema.optional(),
});

export const categorySchema = z.strictObject({
  /** The key of a built-in suite, such as `nodeFailure`, or the name of a further suite. */
  category: z.string(),
  totalTests: z.int(),
  passed: z.int(),
  failed: z.int(),
  aborted: z.int(),
  inconclusive: z.int(),
  notRunnable: z.int(),
  executionTime: z.number(),
  resilientBehaviors: z.array(resilientBehaviorSchema),
  failurePoints: z.array(failurePointSchema),
  details: z.array(detailSchema),
});

export const summarySchema = z.strictObject({
  totalTests: z.int(),
  passed: z.int(),
  failed: z.int(),
  aborted: z.int(),
  inconclusive: z.int(),
  notRunnable: z.int(),
  /** Of all suites, in their order. */
  resilientBehaviors: z.array(resilientBehaviorSchema),
  failurePoints: z.array(failurePointSchema),
  /** Milliseconds. These two are null without an outage, and where only a lower bound is known. */
  mttr: z.number().nullable(),
  mtbf: z.number().nullable(),
  /** Percent, from 0 to 100. Null where no request was due under faults. */
  availability: z.number().nullable(),
  /** The metrics behind these numbers, with their samples, intervals, lower bounds and definitions. Here the availability is a share. */
  metrics: z.strictObject({
    mttr: metricSchema,
    mtbf: metricSchema,
    availability: metricSchema,
    longestOutage: metricSchema,
  }),
});

export const recommendationSchema = z.strictObject({
  experiment: z.string(),
  /** What to do. */
  what: z.string(),
  /** The evidence that it follows from, and where it stands. */
  because: z.string(),
});

/** What follows from the rest of the document. Reports add it as they write it. */
export const analysisSchema = z.strictObject({
  /** Of a run with endpoints: its last line, such as `Partial: no findings · 2 of 13 endpoints tested, 7 more in part`. */
  overview: z.string().optional(),
  resilienceScore: metricSchema,
  recommendations: z.array(recommendationSchema),
});

const serviceSchema = z.strictObject({
  name: z.string(),
  nodes: z.array(z.string()),
  role: z.string(),
  calls: z.array(z.string()),
  protocol: z.string().optional(),
  external: z.boolean().optional(),
});

const auditSchema = z.strictObject({
  /** The person or schedule that started the run, as its environment states it. */
  actor: z.string(),
  machine: z.string(),
  /** The revision under test, as the environment states it. */
  build: z.string().optional(),
  /** The configuration file, from the root of its repository. */
  config: z.string().optional(),
  production: z.boolean(),
  /** Recovery time objective and recovery point objective. */
  objectives: z.strictObject({ rtoMs: z.number().optional(), rpoMs: z.number().optional() }),
  /** Experiments of the target that were no part of this run. */
  omitted: z.array(z.strictObject({ id: z.string(), reason: z.string() })),
  /** The entries of `accept` and of the baseline file. One that is past its `until` accepts nothing. Absent: none. */
  accept: z
    .array(
      z.strictObject({
        check: z.string(),
        why: z.string(),
        in: z.array(z.string()).optional(),
        until: z.string().optional(),
        isExpired: z.literal(true).optional(),
        /** It accepts only this finding, which these experiments can show. */
        finding: z.string().optional(),
        experiments: z.array(z.string()).optional(),
        endpoints: z.array(z.string()).optional(),
        damage: z.array(damageSchema).optional(),
        seenIn: z.array(pairingSchema).optional(),
        /** Its baseline file was migrated, so its finding may have another id now. */
        isOutdated: z.literal(true).optional(),
        title: z.string().optional(),
        /** The baseline file that has it. */
        file: z.string().optional(),
      }),
    )
    .optional(),
});

const storedSchema = z.strictObject({
  schemaVersion: z.literal(1),
  /** Of Qflow Chaos. */
  version: z.string(),
  run: z.strictObject({
    id: z.string(),
    seed: z.number(),
    environment: z.string(),
    target: z.strictObject({ name: z.string(), version: z.string(), digest: z.string().nullable() }),
    /** The configuration file, module or registered name that describes the target. Absent for Qflow. */
    source: z.string().optional(),
    host: z.strictObject({ cores: z.int(), kernel: z.string(), load: z.number(), starvedMs: z.number() }),
    startedAt: z.string(),
    durationMs: z.number(),
    settings: z.record(z.string(), json),
    /** Absent where the target is one service of equal nodes. */
    services: z.array(serviceSchema).optional(),
    audit: auditSchema.optional(),
    /** The kill switch aborted some of its experiments. */
    isHalted: z.literal(true).optional(),
  }),
  nodeFailure: categorySchema,
  networkPartition: categorySchema,
  resourceExhaustion: categorySchema,
  distributedSystem: categorySchema,
  byzantineNode: categorySchema,
  /** Suites beyond these five, in the order in which they began. Absent: none. */
  suites: z.array(categorySchema).optional(),
  summary: summarySchema,
  /** By consequence, and the accepted ones last. */
  findings: z.array(findingSchema).optional(),
  /** The write endpoints of recorded traffic, the worst first. */
  endpoints: z.array(endpointSchema).optional(),
  analysis: analysisSchema.optional(),
  exitCode: z.int(),
});

/** The Zod schema of `result.json`. It reads the result of every release. */
export const resultSchema = z.preprocess(withMigratedSummary, storedSchema.overwrite(migrateResult));

const earlierSummarySchema = summarySchema.omit({ metrics: true }).extend({
  resilientBehaviors: z.int(),
  failurePoints: z.int(),
  mttr: metricSchema,
  mtbf: metricSchema,
  availability: metricSchema,
});

/** Like `resultSchema`, but the summary of a result up to 0.7.0 stays as it was written. */
export const writtenResultSchema = storedSchema
  .extend({ summary: z.union([summarySchema, earlierSummarySchema]) })
  .overwrite(migrateResult);

export type ChaosVerdict = z.infer<typeof verdictSchema>;
export type MeasuredMetric = z.infer<typeof metricSchema>;
export type FaultRecord = z.infer<typeof faultRecordSchema>;
export type SeriesBucket = z.infer<typeof seriesBucketSchema>;
export type SeriesPart = z.infer<typeof seriesPartSchema>;
export type CheckResult = z.infer<typeof checkResultSchema>;
export type Liveness = z.infer<typeof livenessSchema>;
export type ResilientBehavior = z.infer<typeof resilientBehaviorSchema>;
export type FailurePoint = z.infer<typeof failurePointSchema>;
export type StarvedAttempt = z.infer<typeof starvedAttemptSchema>;
export type ExperimentResult = z.infer<typeof detailSchema>;
export type ChaosTestCategoryResults = z.infer<typeof categorySchema>;
export type Recommendation = z.infer<typeof recommendationSchema>;
export type Analysis = z.infer<typeof analysisSchema>;
export type ChaosTestSummary = z.infer<typeof summarySchema>;
export type ChaosTestResults = z.infer<typeof resultSchema>;
