import { messageOf } from '../cluster/bounded.ts';
import type { Target } from '../cluster/target.ts';
import { suiteOf } from '../experiment/define.ts';
import type { Experiment } from '../experiment/experiment.ts';
import { rateOf } from '../experiment/terms.ts';
import { findingsOf } from '../result/case.ts';
import { namesBehind } from '../result/experiment-id.ts';
import { firstCaseOf, printRerun, type Rerun } from '../result/replay.ts';
import type { Progress, Reporter } from '../result/reporter.ts';
import type { ChaosTestResults, ExperimentResult } from '../result/result.ts';
import { type AlertChannel, alertsOf } from '../safety/alert.ts';
import { Alerting } from '../safety/alerting.ts';
import { CircuitBreaker } from '../safety/circuit-breaker.ts';
import { Halted, type KillSwitch } from '../safety/kill-switch.ts';
import { defaultSafetyRules } from '../safety/rules.ts';
import { flagsOf } from '../settings/flags.ts';
import { assemble, type FinishedExperiment } from './assemble.ts';
import { type Deployments, runWithRepeat } from './attempts.ts';
import { choose } from './choose.ts';
import { Interrupted } from './interrupted.ts';
import { type FailoverMeasurement, measureFailover, measuresFailover } from './measure-failover.ts';
import type { RawFigures } from './merge.ts';
import { type Overload, withHalfTheLoad } from './overload.ts';
import type { RunPlace } from './place.ts';
import { ChaosTestRunner, type RunnerOptions } from './runner.ts';
import type { StarvedRepeats } from './starved.ts';
import type { ExperimentOutcome } from './verdict/experiment-outcome.ts';

export interface SuiteOptions extends Omit<RunnerOptions, 'onProgress'> {
  /** Every experiment there is; `names` chooses among them. */
  readonly catalogue: readonly Experiment[];
  /** `suite/experiment`, or a suite; none for all. */
  readonly names: readonly string[];
  readonly place: RunPlace;
  readonly reporters: readonly Reporter[];
  /** Of Qflow Chaos. */
  readonly version: string;
  /** Digest of the target's bundle, where it has one. */
  /** Stops the run when it is pulled. */
  readonly killSwitch?: KillSwitch;
  /** Who is told of aborts, failures and residue. */
  readonly alerts?: readonly AlertChannel[];
  /** Not runnable counts as inconclusive in the exit code. */
  readonly strict?: boolean;
  /** The words of the flags beside seed, environment and settings without which the replay command would run something else. */
  readonly replayFlags?: readonly string[];
  /** The words after `--` of `qflow-chaos test`. Empty: its file has the command. */
  readonly testCommandWords?: readonly string[] | undefined;
  /** The file or name that describes the target, for the result. */
  readonly source?: string | undefined;
  /** How many experiments run at once, each on a deployment of its own. Default: one. */
  readonly lanes?: number;
  readonly deployments?: Deployments | undefined;
  /** Absent: an experiment stays inconclusive on a starved host. */
  readonly whenStarved?: StarvedRepeats | undefined;
  /** The time that the run has taken before its first experiment. It counts in the run's duration. */
  readonly spentMs?: number;
  /** Asked when an experiment is due. One that is not admitted has no result. */
  admits?(experiment: Experiment): boolean;
  /** For merging this result with those of other shards. */
  onRawFigures?(figures: RawFigures): void;
  /** Told once, before the first fault that should provoke a reaction. Undefined: no other node took over. */
  onFailoverMeasured?(failoverMs: number | undefined): void;
  /** The experiment `id` overloaded the system, so a workload like its own gets `loweredTo` requests a second from now on. */
  onLoadLowered?(lowering: Overload & { readonly id: string; readonly loweredTo: number }): void;
}

/** Runs chosen experiments over an environment and a target. */
export class ChaosTestSuite {
  readonly #options: SuiteOptions;
  readonly #experiments: readonly Experiment[];
  /** Cuts the run short, whoever asks for it first: the user, or the kill switch. */
  readonly #cut = new AbortController();
  readonly #breaker: CircuitBreaker;
  readonly #alerts: Alerting;
  /** With the load that it has proved to keep up with. */
  #target: Target;
  #failover: Promise<FailoverMeasurement> | undefined;

  /** @throws Misuse when a name is none of the catalogue's */
  constructor(options: SuiteOptions) {
    this.#options = options;
    this.#target = options.target;
    this.#experiments = choose(options.catalogue, options.names);
    this.#breaker = new CircuitBreaker(
      (options.rules ?? defaultSafetyRules).stopAfterAborts,
      options.production !== undefined,
    );
    this.#alerts = new Alerting(options.alerts ?? [], (progress) => this.#tell(progress));
  }

  /** The experiments that were chosen, in the order in which they run. */
  get experiments(): readonly Experiment[] {
    return this.#experiments;
  }

  async run(): Promise<ChaosTestResults> {
    const { signal, killSwitch } = this.#options;
    const interrupt = (): void => this.#cut.abort(signal?.reason);
    if (signal?.aborted) interrupt();
    signal?.addEventListener('abort', interrupt, { once: true });
    const unwatch = killSwitch?.watch((halt) => this.#cut.abort(new Halted(halt)));
    try {
      return await this.#all();
    } finally {
      unwatch?.();
      signal?.removeEventListener('abort', interrupt);
    }
  }

  async #all(): Promise<ChaosTestResults> {
    const { place, reporters, lanes = 1, spentMs = 0 } = this.#options;
    const startedAt = place.calendar();
    const startMs = place.monotonicMs() - spentMs;
    const byPosition: FinishedExperiment[] = [];

    const due = this.#experiments.entries();
    const lane = async (): Promise<void> => {
      for (const [position, experiment] of due) {
        if (this.#options.admits?.(experiment) === false) continue;
        this.#tell({
          kind: 'experiment-started',
          id: experiment.name,
          position: position + 1,
          of: this.#experiments.length,
        });
        const one = await this.#one(experiment);
        byPosition[position] = one;
        this.#options.onRawFigures?.({ id: one.result.id, executionMs: one.executionMs, samples: one.outcome.samples });
        this.#breaker.note(one.result);
        for (const alert of alertsOf(one.result, this.#options.runId, place.calendar())) this.#alerts.raise(alert);
        for (const reporter of reporters) reporter.onExperimentEnd?.(one.result);
        const { overload } = one.outcome;
        if (overload && position + 1 < this.#experiments.length) this.#lowerLoad(experiment, overload);
      }
    };
    await Promise.all(Array.from({ length: lanes }, lane));

    const finished = byPosition.filter(Boolean);
    const results = assemble(this.#options, finished, {
      startedAt,
      durationMs: place.monotonicMs() - startMs,
      interruption: this.#interruption(),
      isHalted: this.#cut.signal.reason instanceof Halted,
    });
    await this.#alerts.settled();
    for (const reporter of reporters) await reporter.onRunEnd?.(results);
    return results;
  }

  #lowerLoad({ name, workload }: Experiment, overload: Overload): void {
    const target = withHalfTheLoad(this.#target);
    const loweredTo = rateOf(workload, target);
    if (loweredTo >= overload.ratePerSecond) return;
    this.#target = target;
    this.#options.onLoadLowered?.({ ...overload, id: name, loweredTo });
  }

  async #one(experiment: Experiment): Promise<FinishedExperiment> {
    const { place } = this.#options;
    const startedAt = place.calendar();
    const startMs = place.monotonicMs();
    const options = {
      ...this.#options,
      target: this.#target,
      signal: this.#cut.signal,
      onProgress: (progress: Progress) => {
        this.#tell(progress);
        if (progress.kind !== 'cut') return;
        const { id, reason } = progress;
        this.#alerts.raise({ event: 'abort', run: this.#options.runId, experiment: id, at: place.calendar(), reason });
      },
    };
    const runner = new ChaosTestRunner(options);

    let artefacts: Readonly<Record<string, string>> = {};
    let outcome: ExperimentOutcome;
    try {
      const obstacle = await runner.obstacle(experiment);
      if (this.#cut.signal.aborted) {
        outcome = runner.notRun(experiment, 'aborted', `not started: ${messageOf(this.#cut.signal.reason)}`);
      } else if (this.#breaker.openSince !== null) {
        outcome = runner.notRun(experiment, 'aborted', `not started: ${this.#breaker.openSince}`);
      } else if (obstacle !== null) {
        outcome = runner.notRun(experiment, 'not-runnable', obstacle.reason);
        outcome = { ...outcome, detail: { ...outcome.detail, obstacle: obstacle.kind } };
      } else {
        ({ outcome, artefacts } = await this.#run(experiment, options));
      }
    } catch (thrown) {
      outcome = runner.notRun(experiment, 'inconclusive', `the framework failed: ${messageOf(thrown)}`);
    }

    const result: ExperimentResult = {
      ...outcome.detail,
      ...(experiment.cases?.isBounded && { isBounded: true }),
      startedAt,
      artefacts: { ...artefacts },
      ...this.#replay(outcome.detail),
    };
    return { suite: suiteOf(experiment), result, outcome, executionMs: place.monotonicMs() - startMs };
  }

  /** Runs an experiment, after the one measurement of a failover if it needs that. Its result has the leftovers of both. */
  async #run(experiment: Experiment, options: Parameters<typeof runWithRepeat>[1]): ReturnType<typeof runWithRepeat> {
    if (!measuresFailover(experiment, options)) return runWithRepeat(experiment, options);
    const isFirst = this.#failover === undefined;
    this.#failover ??= measureFailover(experiment, options);
    const { failoverMs, residue } = await this.#failover;
    if (isFirst && !this.#cut.signal.aborted) this.#options.onFailoverMeasured?.(failoverMs);

    const target = { ...options.target, measuredFailoverMs: failoverMs };
    const { outcome, ...attempt } = await runWithRepeat(experiment, { ...options, target });
    const detail = { ...outcome.detail, residue: [...(isFirst ? residue : []), ...outcome.detail.residue] };
    return { ...attempt, outcome: { ...outcome, detail } };
  }

  /** The command that runs this experiment again with the same seed and settings. */
  #replay({
    id,
    verdict,
    checks,
    reuse,
    attempts,
  }: ExperimentOutcome['detail']): Pick<ExperimentResult, 'replay' | 'rerun'> {
    const { environment, seed, settings, replayFlags = [], testCommandWords } = this.#options;
    const needsEarlierOnes = verdict === 'fail' && reuse !== undefined && reuse.fresh?.verdict !== 'fail';
    const finding = needsEarlierOnes ? undefined : checks.flatMap(findingsOf)[0];
    const ofTests = needsEarlierOnes ? undefined : testCommandWords;
    const environmentName = attempts?.at(-1)?.environment ?? environment.name;
    const rerun: Rerun = {
      isOfTests: ofTests !== undefined,
      experiments: needsEarlierOnes ? [...reuse.after, id] : [...namesBehind(id)],
      flags: ['--env', environmentName, '--seed', String(seed), ...replayFlags, ...flagsOf(settings)],
      testCommand: [...(ofTests ?? [])],
      repeatsInOneCase: finding?.cases[0] !== undefined,
    };
    return { replay: printRerun(rerun, firstCaseOf(finding)), rerun };
  }

  #interruption(): Interrupted['signal'] | null {
    if (!this.#cut.signal.aborted) return null;
    const { reason } = this.#cut.signal;
    if (reason instanceof Halted) return null;
    return reason instanceof Interrupted ? reason.signal : 'SIGINT';
  }

  #tell(progress: Progress): void {
    for (const reporter of this.#options.reporters) reporter.onProgress?.(progress);
  }
}
