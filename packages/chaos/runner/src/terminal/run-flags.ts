/** What `run` was asked on the command line. Absent: not said there. */
export interface RunFlags {
  readonly quick?: true;
  readonly for?: string;
  readonly lastFailed?: true;
  readonly verbose?: true;
  readonly env?: string;
  readonly simulationFallback?: true;
  readonly target?: string;
  readonly sidecarImage?: string;
  readonly seed?: string;
  readonly seeds?: string;
  /** Of `explore`; false where only `runs` ends it. */
  readonly searchFor?: string | false;
  readonly runs?: string;
  readonly strategy?: string;
  readonly stopOnFailure?: true;
  readonly faults?: string;
  readonly skipFaults?: string;
  readonly corpus?: string | false;
  readonly draw?: boolean;
  readonly runConfiguration?: string;
  readonly against?: string;
  readonly shard?: string;
  readonly printShard?: true;
  readonly jobs?: string;
  readonly shrinkWithin?: string;
  /** Commander's `--no-shrink`. */
  readonly shrink?: boolean;
  readonly out?: string;
  readonly config?: string;
  readonly report?: string;
  readonly strict?: true;
  readonly endOnFailure?: true;
  readonly dryRun?: true;
  readonly try?: true;
  readonly case?: string;
  readonly endpoint?: readonly string[];
  readonly since?: string;
  readonly test?: readonly string[];
  readonly allTests?: boolean;
  /** Of the command `test`: its words after `--`, and the `target` and the flags that stand for them. */
  readonly ownTests?: {
    readonly command: readonly string[];
    readonly target: object;
    readonly flags: readonly string[];
  };
  readonly allCases?: true;
  readonly details?: true;
  readonly recover?: true;
  readonly keep?: string;
  readonly compress?: true;
  readonly keepData?: true;
  readonly failOn?: string;
  readonly baseline?: string;
  readonly updateBaseline?: true;

  readonly failureRate?: string;
  readonly duration?: string;
  readonly intensity?: string;
  readonly blastRadius?: string;
  readonly safetyChecks?: boolean;
  readonly autoRecovery?: boolean;
  readonly metricsCollection?: boolean;
}
