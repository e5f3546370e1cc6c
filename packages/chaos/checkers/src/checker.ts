import type { History } from './history/history.ts';
import type { Level } from './transactions/levels.ts';
import type { Evidence, Verdict } from './verdict.ts';

/** Judges one property of a recorded history. Pure: the same history gives the same verdict. */
export interface Checker {
  readonly name: string;
  /** The property that holds when it passes, in one sentence for reports. */
  readonly meaning?: string;
  /** The kind of property. Absent: `performance` with `timing` or `sizing`; otherwise reports claim no kind. */
  readonly category?: 'safety' | 'durability' | 'liveness' | 'recovery' | 'performance';
  /** Absent: `critical` for safety and durability, `minor` for performance, otherwise `major`. */
  readonly severity?: 'critical' | 'major' | 'minor';
  /**
   * How to fix a failure, in up to three sentences: the promise that broke, the kind of setting that an operator checks, and the rule
   * that an author implements. A function returns undefined where the evidence points nowhere.
   */
  readonly advice?: string | ((evidence: readonly Evidence[]) => string | undefined);
  /** Judges how long something took: says nothing where the host itself was starved. Absent: a matter of safety. */
  readonly timing?: true;
  /** Holds a size against a bound that fits the experiment's own load and links: missing it in a drawn world says nothing. */
  readonly sizing?: true;
  /**
   * What fails it before the final reads stays wrong, whatever comes later. Only such a check can fail a run that was cut short, and a run
   * that nobody wants to see through may end there. Absent: a later event may still put it right.
   */
  readonly isFinalOnceFailed?: true;
  /** A run that gave it nothing to judge may still pass. An `inconclusive` with `decided` counts all the same: the checker gave up. */
  readonly spare?: true;
  /** A failure is a warning, and decides nothing. The result leaves the check out unless it fails. */
  readonly onlyWarns?: true;
  /**
   * Kinds of node events without which it can judge nothing, such as `vote`. Absent: it reads what clients and the
   * framework record, which every run has.
   */
  readonly reads?: readonly string[];

  /** The same check for a system that survives so many faulty nodes. Absent: it is the same for all. */
  tolerating?(tolerance: number): Checker;

  /** The promise that it holds a system to. `consistency`: it forbids stale reads. `failover`: it bounds an outage. */
  readonly promise?: 'consistency' | 'failover';
  /** The same check with bounds that allow for a slower system, and the system's promises in place of options left out. */
  relaxedTo?(terms: {
    /** The time in which the system surely notices a silent peer. */
    readonly reactionMs?: number | undefined;
    readonly failoverMs?: number | undefined;
    readonly withinMs?: number | undefined;
    readonly consistency?: 'linearizable' | 'eventual' | undefined;
    readonly isolation?: Level | undefined;
    readonly delivery?: 'at-least-once' | 'exactly-once' | undefined;
    readonly ordered?: boolean | undefined;
    readonly fencing?: boolean | undefined;
    /** Share of the experiment's own request rate that is sent, at most 1. */
    readonly loadShare: number;
  }): Checker;

  /** Never throws for a well-formed history; silence (nothing to judge) is `inconclusive`, not `pass`. */
  check(history: History): Verdict;
}
