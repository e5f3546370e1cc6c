import type { SourceFrame } from '@qflow/adapters';
import type { Step } from '../cases/steps.ts';
import type { Violation } from '../cases/violation.ts';
import type { Line } from '../instruments/effects/masks.ts';
import type { Roles } from '../instruments/effects/roles.ts';
import type { Entry, Reply } from '../instruments/harness/entry.ts';
import type { Call } from '../instruments/trace/call.ts';

// A record is all that one look at an attempt has shown, beside the runs without a fault that it is compared with. It is plain data:
// kinds write it, and `judge` reads nothing else. A kind that waits for a repair takes a new record with each look.

/** The end of one invocation. */
export type End = Pick<Reply, 'outcome' | 'meaning' | 'code' | 'raised' | 'hasToken' | 'page'> &
  Partial<Pick<Reply, 'body' | 'request'>>;

export function endOf({ outcome, meaning, code, raised, hasToken, page, body, request }: Reply): End {
  return { outcome, meaning, code, raised, hasToken, page, body, request };
}

/** A request that was not sent has no reply. */
export const endsOf = (replies: readonly (Reply | undefined)[]): Ending['replies'] =>
  Array.from(replies, (reply) => reply && endOf(reply));

/** The end of a race, or of a run without one. */
export interface Ending {
  readonly lines: readonly Line[];
  readonly replies: readonly (End | undefined)[];
  /** The bodies of the acknowledged writes. */
  readonly responses: readonly Line[];
  readonly calls?: readonly Call[];
}

/** A run without a race, with a name such as `A, then B`. */
export type Order = Ending & { readonly name: string; readonly order: readonly number[] };

/** The ways in which two entries end without a race. */
export interface Expected {
  readonly requests: readonly Entry['effect'][];
  /** Both orders, each request alone, and neither. */
  readonly endings: readonly Order[];
  /** The tables that both requests write, which name the cause. */
  readonly contested: string;
  /** The calls of the jobs that no reference could put off, although that order is sound. */
  readonly unpausedJobs?: readonly Call[];
}

/** One entry of a race, with the calls that it has made there. @property bringsWork absent unless it is a task, a command or a function */
export type Lane = { readonly name: string; readonly bringsWork?: boolean; readonly calls: readonly Call[] };

export const lanesOf = (entries: readonly Entry[], steps: readonly Step[]): readonly Lane[] =>
  entries.map((entry, lane) => ({
    name: entry.name,
    ...(entry.kind === 'call' && { bringsWork: entry.bringsWork }),
    calls: steps.flatMap((step) => (step.lane === lane && step.call) || []),
  }));

/** The stored effect of a race whose held job had already written, before and after the other request. */
export type MidJob = { readonly atHold: readonly Line[]; readonly atRelease: readonly Line[] };

/** One request without a fault. */
export interface FaultFreeRuns {
  readonly whole: readonly Line[];
  /** The reads of an item that the request was not sent for. */
  readonly none: readonly Line[];
  /** After the request and its repeat. */
  readonly twice: readonly Line[];
  readonly calls: readonly Call[];
  readonly isRepeatRefused?: boolean;
}

/** The fields of one response to the read of a job. */
export type Shown = ReadonlyMap<string, string>;

/** The responses to the read of a job in runs without a fault. */
export type JobStates = { readonly passing: readonly Shown[]; readonly ends: readonly Shown[] };

/** The read of a job after a fault. `isPromised` is false for an end that the description rules out. */
export type JobEnd = { readonly shown: Shown; readonly isPromised: boolean; readonly states: JobStates };

/** A violation that a kind sees directly, such as a process that has exited. It needs no comparison, and the judge only gives its level. */
export type Symptom = Violation<
  | 'crash'
  | 'endless-key'
  | 'foreign-read'
  | 'gave-up'
  | 'hang'
  | 'held-lock'
  | 'invariant'
  | 'lost-files'
  | 'no-recovery'
  | 'open-transaction'
  | 'pool-deadlock'
  | 'stalled-work'
  | 'stuck-timer'
  | 'unsorted-locks'
>;

/** What a kind has tried after a violation, and how that has ended. */
export type FollowUp =
  | { readonly end: 'healed-by-retry' | 'unfinished' | 'failure-noted' }
  | { readonly end: 'repaired'; readonly command: string }
  | { readonly end: 'unrepeated'; readonly attempts: number }
  | { readonly end: 'moved-rows'; readonly statement: Call }
  | { readonly end: 'broken-read'; readonly read: NonNullable<Violation['brokenRead']> };

type AfterFault = { readonly runs: FaultFreeRuns; readonly found: readonly Line[] };
type Beside = { readonly expected: readonly Line[]; readonly found: readonly Line[] };

/** The content of each record, by the name of its oracle. */
interface Contents {
  race: { race: Ending; expected: Expected; lanes?: readonly Lane[]; midJob?: MidJob | undefined };
  /** The responses of a race. */
  responses: { replies: Ending['replies']; expected: Expected; lanes?: readonly Lane[] };
  /** A request that was acknowledged in spite of a fault at `point`. `mayLackWrite`: the description allows that. */
  success: AfterFault & { point?: Call; trace?: readonly Call[]; mayLackWrite?: boolean; job?: JobEnd };
  /** Any other request after a fault. `trace`: the calls that it has made. */
  failure: AfterFault & { trace: readonly Call[]; reply?: End };
  /** The client has sent a failed request again. */
  retry: AfterFault & {
    reply: End;
    /** The status of a repeat without a fault. */
    repeatCode: number;
    isRetried: boolean;
    isRewound: boolean;
    /** The failed request had left nothing. */
    wasUntouched: boolean;
    /** A key that expires soon is there, and no run without a fault leaves it. */
    isLocked: boolean;
    undoneBy?: string | undefined;
    /** A call that another service refuses, since it has carried out that of the first attempt. */
    refused?: string | undefined;
  };
  /** The status with which a failed request has ended. */
  status: { reply: End };
  /** A request that clients retry was sent twice, without a fault. */
  repeat: AfterFault;
  /** A command has run with a fault at `point`, and then once more. `isLocked`: a lock or a date of the first run has not expired. */
  command: AfterFault & { point?: Call; isKill?: boolean; isLocked?: boolean; code?: number };
  /** The effects after one run of a command and after two, without a fault. */
  'second-run': { first: readonly Line[]; second: readonly Line[] };
  /** `before`: the effect before the second delivery. `others`: that of the entry alone. */
  redelivery: Beside & {
    before: readonly Line[];
    others: readonly Line[];
    calls: readonly Call[];
    /** The calls of the second delivery. */
    trace: readonly Call[];
    reply: End;
    endpoint: string;
    isDeclared: boolean;
  };
  'late-event': Beside & { others: readonly Line[] };
  /** A job ran twice at once. `isRedelivered`: its queue has started the second run, and no timer. */
  overlap: Beside & { calls: readonly Call[]; isRedelivered: boolean };
  'overtaken-job': Beside & { jobAlone: readonly Line[]; midJob: MidJob };
  'early-job': Beside & { name: string; frames: readonly SourceFrame[]; raised: string | undefined };
  'replica-lag': Beside & { responses: Beside; reply: End; reads: readonly Call[] };
  /** The same read before a write, after a read and the write, after the write alone, and after a race with the write. */
  'cached-read': Record<'before' | 'after' | 'afterWriteAlone' | 'found', Line | undefined> & {
    eviction?: Call | undefined;
  };
  /** A read was held while a write ran. */
  'held-read': Record<'before' | 'after' | 'found', Line | undefined> & { subject: string; statuses: Reads };
  /** A read with a fault at `dependency`. `mayDiffer`, `honestErrors`: the promises of the description. */
  'faulted-read': Beside & { reply: End; dependency: string; mayDiffer: boolean; honestErrors: boolean };
  /** The state after a disturbed start. `hasFinished`: a command had done all its work when it was killed. */
  start: Beside & {
    subject: string;
    isRace: boolean;
    hasFinished?: boolean;
    error: string | undefined;
    exchange: string | undefined;
  };
  /** A violation on a fresh deployment. `setUp`: the calls that only a first request makes. */
  'first-use': {
    violation: Violation;
    setUp: readonly Call[];
    /** Of a race: the calls that have failed, and the names of the facts that each new process leaves. */
    race?: { failed: readonly Call[]; ofEachProcess: readonly string[] };
  };
  symptoms: { seen: readonly Symptom[] };
  'follow-up': { violation: Violation } & FollowUp;
}

/** The statuses of a held read, and of the same read without a race. */
type Reads = {
  readonly found: Pick<End, 'meaning' | 'code'>;
  readonly sound: readonly Pick<End, 'meaning' | 'code'>[];
};

export type OracleName = keyof Contents;

export type CaseRecord<Name extends OracleName = OracleName> = {
  [One in Name]: { readonly of: One; readonly roles?: Roles } & Readonly<Contents[One]>;
}[Name];
