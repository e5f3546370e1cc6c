import { type History, isNodeEvent } from '@qflow/checkers';
import * as z from 'zod';
import type { Gated } from '../baseline/matching.ts';
import type { CodePlace, Consequence, NotTried, TriedFix } from './finding.ts';

/** One fault at one call, or one race. */
export const caseSchema = z.strictObject({
  /** Follows from the name. `--case` takes either. */
  id: z.string(),
  name: z.string(),
  /** Of recorded traffic. */
  endpoint: z.string().optional(),
  /** The id of that endpoint's path. */
  path: z.string().optional(),
  /** Its row and its column in the table of coverage. */
  call: z.string(),
  fault: z.string(),
  /** The services that make and that get the call. */
  link: z.strictObject({ from: z.string(), to: z.string() }).optional(),
  outcome: z.enum(['held', 'warned', 'failed', 'not-reached', 'skipped']),
  /** Of its first attempt. */
  durationMs: z.number().optional(),
});

export type CaseResult = z.infer<typeof caseSchema>;

/** The outcome of the project's own tests, in a run without any pause. */
export const testsSchema = z.strictObject({
  passed: z.number(),
  failed: z.array(z.string()),
  /** Under `--all-tests`: those that have failed, and that `--test` does not name. They leave the verdict alone. */
  othersFailed: z.array(z.string()).optional(),
  /** How often their whole command ran. The workers run only some tests, and do not count. */
  runs: z.number(),
  /** The tests that write to a store, and send no request that an adapter sees. */
  withoutRequest: z.array(z.string()).optional(),
});

export type TestsResult = z.infer<typeof testsSchema>;

/** One line of a sequence diagram. */
export type CaseStep = {
  readonly lane: 0 | 1;
  readonly kind: 'request' | 'call' | 'response' | 'fault' | 'note';
  /** The service that a call goes to. */
  readonly to?: string;
  readonly text: string;
  /** The whole call without literals, where `text` shortens it. */
  readonly statement?: string;
  /** It is one of the few calls that explain the finding. */
  readonly matters?: true;
};

export type CaseDifference = {
  readonly subject: string;
  readonly expected: string;
  readonly found: string;
  /** Of stored data: both sides with their table, in a few words. A whole row that differs is told only as found. */
  readonly brief?: { readonly expected?: string; readonly found: string };
};

export type CaseOutcome = { readonly name: string; readonly statuses: readonly number[] };

/** The evidence of a failed check: one cause, shown by the first case that has it. */
export type CaseFinding = Omit<Gated, 'id'> & {
  readonly type: 'finding';
  /** As `Finding` has them. */
  readonly id?: string;
  readonly title?: string;
  readonly consequence?: Consequence;
  readonly places?: readonly CodePlace[];
  readonly tests?: readonly string[];
  readonly excuse?: string;
  /** The broken rule and its subject. Two findings may share it. */
  readonly cause: string;
  /** The ids of its cases. */
  readonly cases: readonly string[];
  /** Of recorded traffic: those whose requests its cases send. */
  readonly endpoints?: readonly string[];
  /** Findings that share it have one cause, and are shown together. It is no lasting id. */
  readonly group?: string;
  readonly whyNew?: string;
  /** The further deployment that has shown it, and whose folder has its logs. */
  readonly deployment?: string;
  readonly summary: string;
  readonly cure: string;
  readonly fix?: TriedFix;
  readonly notTried?: NotTried;
  readonly lanes: readonly string[];
  readonly steps: readonly CaseStep[];
  /** The fault-free run that `expected` is from, such as `A, then B`. */
  readonly comparedWith: string;
  readonly differences: readonly CaseDifference[];
  /** Of a race: that fault-free run, and the race itself. */
  readonly outcomes?: readonly [CaseOutcome, CaseOutcome];
};

/** The names of events in the history. A case stands twice: as `skipped` when it is planned, and then with its outcome. */
export const caseEvents = {
  case: 'case',
  /** Takes a planned case back, since one that has run stands for it, or since it is left out. */
  equivalent: 'case-equivalent',
  finding: 'case-finding',
  leftOut: 'case-left-out',
  /** Some cases were not even planned. */
  partial: 'cases-partial',
  endpoint: 'endpoint',
  earlier: 'earlier-endpoint',
  waits: 'case-waits',
  tests: 'own-tests',
} as const;

export const valuesOfEvents = <Value>({ events }: History, name: string): readonly Value[] =>
  events.flatMap((one) => (isNodeEvent(one) && one.event === name ? [one.value as Value] : []));

/** In the order of their calls. */
export function casesIn(history: History): CaseResult[] {
  const cases = new Map(valuesOfEvents<CaseResult>(history, caseEvents.case).map((one) => [one.id, one]));
  for (const { id } of valuesOfEvents<Pick<CaseResult, 'id'>>(history, caseEvents.equivalent))
    if (cases.get(id)?.outcome === 'skipped') cases.delete(id);
  return [...cases.values()];
}

export const wasInjected = ({ outcome }: CaseResult): boolean => outcome !== 'skipped' && outcome !== 'not-reached';

export const findingsOf = ({ evidence }: { readonly evidence: readonly unknown[] }): readonly CaseFinding[] =>
  evidence.filter((line): line is CaseFinding => Object(line).type === 'finding' && Array.isArray(Object(line).lanes));
