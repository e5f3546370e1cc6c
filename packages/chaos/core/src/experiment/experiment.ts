import type { Checker } from '@qflow/checkers';
import * as z from 'zod';
import type { Conditions } from '../cluster/conditions.ts';
import type { Terms } from '../cluster/promises.ts';
import type { Target } from '../cluster/target.ts';
import type { Workload } from '../workloads/workload.ts';
import type { Cases } from './cases.ts';
import type { RunConfiguration } from './configuration.ts';
import type { StopCondition } from './stop-condition.ts';
import type { TimelineEntry } from './timeline.ts';

/** A part that its question can do without, and why it could not be had. */
export const leftOutSchema = z.strictObject({
  what: z.string(),
  why: z.string(),
  /** Of a kind of case: its name, and the ability that the source of the requests lacks. */
  kind: z.string().optional(),
  lacks: z.string().optional(),
  /** The check whose findings may therefore be missing. */
  check: z.string().optional(),
  /** Present where cases were due and have not run: their endpoints or operations. A finding of any check may be missing there. */
  entries: z.array(z.string()).optional(),
});

export type LeftOut = Readonly<z.infer<typeof leftOutSchema>>;

/** The facts about a target that an experiment may fit itself to. */
export interface Subject extends Terms, Pick<Target, 'name' | 'workloads' | 'hasChain'> {
  readonly nodes: number;
  readonly tolerance: number;
}

/** A question put to a distributed system, and what must hold for the answer to be yes. Data and values, no control flow. */
export interface Experiment {
  /** `suite/experiment`. */
  readonly name: string;
  readonly question: string;
  readonly expectation: string;
  /** A run of all experiments leaves it out. */
  readonly onlyIfNamed?: true;
  /** The name of its suite leaves it out, too. */
  readonly onlyByFullName?: true;
  /** Why the target's promises leave its question open. It is not runnable then. */
  readonly notPromised?: string;
  /** With `notPromised`: the key of a description that makes it runnable. */
  readonly missingKey?: string;
  /** The parts that depend on the target's size, rate, operations or promises. They replace those that are written. */
  fittedTo?(subject: Subject): Partial<Experiment>;
  /** The subject of its question. On a target without that it runs only by its full name, and the question stays open. */
  readonly about?: 'leader' | 'quorum' | 'peers';
  /** Set by the run: why the question does not apply to the target. */
  readonly inapplicable?: string;
  /** Set by the run: a suite or the default chose this inapplicable experiment, so it is not runnable. */
  readonly isUnnamed?: true;

  readonly cluster: {
    readonly nodes: number;
    /** Its checks or its times are meant for this size alone, such as the turns in which leaders follow: seeds draw no other. */
    readonly isFixed?: true;
    /** How many of the nodes clients ask first; absent: all. */
    readonly clients?: number;
    /** What the world around it is like, where the environment makes one; absent: as usual there. */
    readonly conditions?: Conditions;
  };
  readonly workload: Workload;

  /** Greatest share of nodes harmed at once, all running faults together. Default: the target's tolerance. */
  readonly blastRadius?: number;
  /** Declares harm past what is survivable, on purpose; the gate refuses it otherwise. */
  readonly beyondTolerance?: {
    readonly nodes: number;
    readonly why: string;
    /** Only by what harms nobody else's cluster meanwhile: as long as anything else is harmed, the tolerance is the limit. */
    readonly isAlone?: true;
  };

  /** Its question is about so many faults at once, so it is not thinned out to fit a blast radius. */
  readonly needsEveryVictim?: true;

  /** Before any harm: the least share of due operations that succeed. Default 0.95. */
  readonly steadyState?: { readonly successShare: number };
  readonly baselineMs: number;
  /** Length of the harm window; `--duration` stretches it, or repeats it. */
  readonly harmMs: number;
  /** Its faults change the system for good, as by expelling a node. A long run injects them once, and goes on with the load. */
  readonly injectsOnce?: true;
  readonly timeline: readonly TimelineEntry[];
  /** Of the suites `races` and `calls`, whose timeline is empty. */
  readonly cases?: Cases | undefined;
  /**
   * What it takes of the machine at most, beside what every cluster does: where too little would be left for all else, it is
   * not run.
   */
  readonly takes?: { readonly cores?: number; readonly memoryMegabytes?: number; readonly diskMegabytes?: number };
  /**
   * `drawn`: the entries of the timeline come one after the other, each once the one before is healed, and the seed decides
   * which of them has the moment of which. Default `written`.
   */
  readonly order?: 'written' | 'drawn';
  /** The timeline waits for service after each fault, also on a target without promises. */
  readonly isPaced?: true;
  /** Its timeline is an example of what may come: a seed that draws the world draws all of the harm, too, and much of it. */
  readonly isSwarm?: true;
  /**
   * The system stays safe however many nodes are down, slow or cut off at once, and serves again afterwards. So some swarm runs are
   * outages: only lost disks and Byzantine nodes stay within the tolerance there.
   */
  readonly survivesOutages?: true;
  /** Nodes may exit by themselves, as under a supervisor: the run restarts them when it removes the faults. Otherwise an exit fails. */
  readonly allowsExits?: boolean;
  /** It tests an application: exits and recovery are reported as `lives` and `recovers`, and failures come with log lines. */
  readonly isOfApplication?: true;
  /** From the last heal until success is back within tolerance of the baseline and every node has caught up. */
  readonly recovery: { readonly withinMs: number };
  /** When to give up and heal at once. Default: `defaultStopConditions`. */
  readonly stopConditions?: readonly StopCondition[];
  readonly checks: readonly Checker[];
  /**
   * Names of the checks that answer the question: where their evidence is missing, the experiment cannot be run. Other checks
   * are left out there, and the result says why. Absent: all of them.
   */
  readonly answeredBy?: readonly string[];
  /** Names of the checks that a scenario generated for a real environment leaves out. */
  readonly needVirtualTime?: readonly string[];

  /** What was left out of it for the target that it is run with. */
  readonly leftOut?: readonly LeftOut[];

  /** Why a late or missing response is no failure here. */
  readonly safetyOnly?: string;

  /** The terms of the target that it was fitted to. */
  readonly terms?: Pick<Terms, 'promises' | 'startsWithinMs' | 'measuredFailoverMs'>;

  /** What it was configured with, where that was not its own. */
  readonly configuration?: RunConfiguration;
}
