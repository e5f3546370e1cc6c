import type { Point } from '../trace/point.ts';
import type { Alarm } from './alarm.ts';
import type { Step } from './steps.ts';

export interface Attempt {
  /** The fault or the race, as in `server died after "commit [insert orders]"`. */
  readonly event: string;
  readonly alarms: readonly Alarm[];
  readonly lanes: readonly string[];
  readonly steps: readonly Step[];
  /** Its fault met nothing, and the result says why. */
  readonly isSkipped?: boolean;
  /** Where it has run earlier, together with others. */
  readonly durationMs?: number;
}

/** A request of a case, as its findings need it. */
export interface CaseRequest {
  /** Of its operation, whatever its key and value are. It is part of the ids of findings. */
  readonly name: string;
  /** Without a fault. */
  readonly calls: readonly Point[];
  /** Sends it alone, with an error at this call. `watched` gets the function that does so, and runs it. */
  failAt(call: Point, watched: (send: () => Promise<boolean>) => Promise<void>): Promise<void>;
}

export interface Case {
  /** Its row and column in the table of coverage, which together are its name. */
  readonly call: string;
  readonly fault: string;
  readonly point?: Point;
  /** It holds the implicit commit of that call, and not its response. */
  readonly isBeforeCommit?: boolean;
  /** One for each lane of a race, and otherwise one for both lanes. Absent: the case is the same for every operation. */
  readonly requests?: readonly CaseRequest[];
  /** Of a race: the calls of each request when it runs after the other. */
  readonly callsAsSecond?: readonly (readonly Point[])[];
  /** Lower ranks find more bugs, and run first. */
  readonly rank: number;
  /** Another case stands for it. */
  readonly isEquivalent?: boolean;
  /** Null: its call was not made. */
  attempt(): Promise<Attempt | null>;
  /** Takes more fault-free samples, before a failure is believed. */
  relearn(): Promise<void>;
  /** Takes one more after the failure has repeated, since a value that follows the clock may have moved on. */
  readonly recheck?: () => Promise<void>;
}
