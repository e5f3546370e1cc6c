import type { PathName, Scenario } from '../instruments/harness/entry.ts';
import type { Call } from '../instruments/trace/call.ts';
import type { Step } from './steps.ts';
import type { Violation } from './violation.ts';

// A case is one disturbance of one entry, such as "hold `POST /spend` after `select card` while its duplicate runs". An attempt is one run
// of a case. It ends with the violations that an oracle has found, and with the steps that a report draws. This folder has only these
// terms: `kinds/` plans and runs cases, and `findings/` turns their violations into findings.

export interface Attempt {
  /** The fault or the race, as in `server died after "commit [insert orders]"`. */
  readonly event: string;
  readonly violations: readonly Violation[];
  readonly lanes: readonly string[];
  readonly steps: readonly Step[];
  /** Of the two requests of a race. A request that was not sent has none. */
  readonly statuses?: {
    readonly found: readonly (number | undefined)[];
    readonly sound: readonly { name: string; isSerial: boolean; statuses: readonly (number | undefined)[] }[];
  };
  /** Its fault met nothing. Its kind has told `CaseLog.miss` why. */
  readonly isSkipped?: boolean;
  /** It could not be set up, and counts as no case. Its kind has told the log whether it does not apply, or is missed. */
  readonly isLeftOut?: true;
  /** Where it has run earlier, together with others. */
  readonly durationMs?: number;
}

/** A request of a case, as its findings need it. */
export interface CaseRequest extends Pick<Scenario, 'isOfReader'> {
  readonly path?: PathName | undefined;
  readonly test?: string | undefined;
  /** The entry is a task, a command or a function, so findings speak of a call. */
  readonly lacksResponse?: boolean;
  readonly guessedAs?: string | undefined;
  readonly isOfOtherActor?: boolean;
  readonly stateFields?: readonly string[];
  /** Of its entry, whatever its key and value are. It is part of the ids of findings. */
  readonly name: string;
  /** Its name is that of no write endpoint, as with a read or a timer. */
  readonly isNoEndpoint?: boolean;
  /** Without a fault. */
  readonly calls: readonly Call[];
  /** Sends it alone, with an error at this call. `watched` gets the function that does so, and runs it. */
  failAt?(call: Call, watched: (send: () => Promise<boolean>) => Promise<void>): Promise<void>;
}

export const NOTHING: Attempt = { event: '', violations: [], lanes: [], steps: [] };

/** Of the cases with one `of`, only so many run: those with the lowest ranks. `--all-cases` runs the others. */
export interface Quota {
  readonly of: string;
  readonly most: number;
  /** The result lists the others, with this reason. */
  readonly why?: string;
  /** The cases of all entries share it. */
  readonly isForRun?: true;
}

export interface Priority {
  /** Lower ranks find more bugs, and run first. */
  readonly rank: number;
  /** Another case stands for it. */
  readonly isEquivalent?: boolean;
  readonly quota?: Quota;
}

/** A case as plain JSON. Its kind may add fields. */
export interface CaseSpec extends Priority {
  /** Its row and column in the table of coverage, which together are its name. */
  readonly call: string;
  readonly fault: string;
  readonly point?: Call;
  /** Its priority under a brief budget, where that differs. */
  readonly whenBrief?: Partial<Priority>;
  /** It holds its entry while the duplicate runs. An entry without such a case has not been raced. */
  readonly isOwnRace?: boolean;
  /** Of the races of its entry, or of its faults, this one is the most likely to show a bug. */
  readonly isBest?: boolean;
  /** It runs whatever its priority is. */
  readonly isAlways?: boolean;
  /** The number of its faults in a row. */
  readonly times?: number;
}

/** @param rank null: another case stands for it */
export const priorityOf = (rank: number | null, quota?: Quota): Priority => ({
  rank: rank ?? Number.MAX_VALUE,
  isEquivalent: rank === null,
  ...(quota && { quota }),
});

/** The means to run one spec. */
export interface Case {
  /** One for each lane of a race, and otherwise one for both lanes. Absent: the case is the same for every entry. */
  readonly requests?: readonly CaseRequest[];
  /** Of a race: the calls of each request when it runs after the other. */
  readonly callsAsSecond?: readonly (readonly Call[])[];
  /** For titles, where no call fails and no two requests race, as in `a burst of orders ends`. */
  readonly occasion?: string;
  /** Null: its call was not made. */
  attempt(): Promise<Attempt | null>;
  /** Whether a case that has run meanwhile stands for it. */
  isEquivalent?(): boolean;
  /** Takes more fault-free samples, before a failure is believed. @param hasMismatch otherwise no mask could explain it */
  relearn?(hasMismatch: boolean): Promise<unknown>;
  /** Takes one more after the failure has repeated, since a value that follows the clock may have moved on. */
  recheck?(): Promise<void>;
  /** For its latest attempt. Absent where no repair can be tried on it. */
  rerun?(): Rerun;
}

/** Runs a failed case again, as an experiment on its cause. Nothing that happens there is a finding, or changes later cases. */
export interface Rerun {
  /** The cases of one pair share this very object. */
  readonly scenario: Scenario;
  /** Of a race: its hold, and the lanes that can be held. */
  readonly hold?: { readonly held: 0 | 1; readonly point: Call };
  readonly lanes?: readonly (0 | 1)[];
  /** Null: its call was not made, or the application did not get through. */
  attempt(options: RerunOptions): Promise<Attempt | null>;
  /** The number of rows of a table that a run without a race or a fault changes. */
  countChangedRows(table: string): number;
  /** As `Case.relearn`. No repair may be in force. */
  relearn(): Promise<unknown>;
  /** Whether the runs without a race or a fault still have their responses and their effects. */
  keepsReferences(prepare: RerunOptions['prepare']): Promise<boolean>;
}

export interface RerunOptions {
  /** In place of the race's own. */
  readonly hold?: Rerun['hold'];
  /** Of a race: changes the stores once they are restored, and until the end of the run. */
  readonly prepare?: (() => Promise<AsyncDisposable>) | undefined;
}
