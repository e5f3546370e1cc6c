import type { CaseStep } from '@qflow/core';
import type { Point } from '../trace/point.ts';
import type { Alarm } from './alarm.ts';

export interface Attempt {
  /** The fault or the race, as in `server died after "commit [insert orders]"`. */
  readonly event: string;
  readonly alarms: readonly Alarm[];
  readonly lanes: readonly string[];
  readonly steps: readonly CaseStep[];
}

export interface Case {
  /** Its row and column in the table of coverage, which together are its name. */
  readonly call: string;
  readonly fault: string;
  readonly point?: Point;
  /** Lower ranks find more bugs, and run first. */
  readonly rank: number;
  /** Another case stands for it. */
  readonly isEquivalent?: boolean;
  /** Null: its call was not made. */
  attempt(): Promise<Attempt | null>;
  /** Takes more fault-free samples, before a failure is believed. */
  relearn(): Promise<void>;
}
