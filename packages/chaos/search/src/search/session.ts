import { rmSync } from 'node:fs';
import { join } from 'node:path';
import {
  ChaosTestSuite,
  CircuitBreaker,
  categoriesOf,
  type Experiment,
  type ExperimentResult,
  flagsOf,
  printRerun,
  type Rerun,
  type SuiteOptions,
} from '@qflow/core';
import type { RunRequest } from '@qflow/runner';
import { type RunDirectory, shownPath } from '@qflow/runner/results';
import { Document, isCollection, isSeq } from 'yaml';
import { Observer, type Signal } from './observer.ts';
import { type Scenario, writtenOf } from './scenario.ts';
import { experimentOf } from './space.ts';

export interface Run {
  readonly scenario: Scenario;
  readonly result: ExperimentResult;
  readonly signals: readonly Signal[];
}

/** Runs scenarios one after the other, each as a suite of one experiment with the options of an ordinary run. */
export class Session {
  readonly request: RunRequest;
  readonly directory: RunDirectory;
  hasLeftovers = false;
  readonly #options: SuiteOptions;
  readonly #workingDirectory: string;
  readonly #breaker: CircuitBreaker;

  constructor(request: RunRequest, options: SuiteOptions, directory: RunDirectory, workingDirectory: string) {
    this.request = request;
    this.directory = directory;
    this.#options = options;
    this.#workingDirectory = workingDirectory;
    this.#breaker = new CircuitBreaker(request.rules.stopAfterAborts);
  }

  /** Why no further run may start, or null. */
  get stopped(): string | null {
    const { signal, killSwitch } = this.#options;
    if (signal?.aborted) return (signal.reason as Error).message;
    const halt = killSwitch?.halted() ?? null;
    return halt === null ? this.#breaker.openSince : `halted: ${halt.reason}`;
  }

  /** @param isTrial only its verdict is wanted, as in shrinking: it raises no alert of a failure, and keeps no files */
  async run(scenario: Scenario, name: string, isTrial = false): Promise<Run> {
    const { mask, formats, draws, experiments } = this.request;
    const { place, alerts = [], reporters } = this.#options;
    const experiment: Experiment = draws
      ? experimentOf(scenario, name, this.request)
      : { ...experiments.find((one) => one.name === scenario.base)!, name };
    const observer = new Observer(mask);
    const suite = new ChaosTestSuite({
      ...this.#options,
      catalogue: [experiment],
      names: [name],
      seed: scenario.seed,
      place: { ...place, open: async (id) => ({ ...(await place.open(id)), ...observer.place }) },
      reporters: isTrial ? [] : reporters,
      alerts: alerts.map((channel) => ({
        ...channel,
        send: async (alert) => (isTrial && alert.event === 'failure' ? undefined : channel.send(alert)),
      })),
    });
    const results = mask.data(await suite.run());
    const result = categoriesOf(results).flatMap(({ details }) => details)[0]!;
    this.#breaker.note(result);
    this.hasLeftovers ||= result.residue.length > 0;

    if (result.residue.length === 0 && (isTrial || result.verdict === 'pass')) {
      rmSync(join(this.directory.path, name), { recursive: true, force: true });
    } else {
      const file = join(name, 'experiment.yaml');
      if (draws) this.save(scenario, name, file);
      result.rerun = this.#rerun(draws ? this.shown(file) : scenario.base, scenario.seed);
      result.replay = printRerun(result.rerun);
      // The reports lie in the folder of this run.
      for (const [key, path] of Object.entries(result.artefacts)) result.artefacts[key] = path.slice(name.length + 1);
      for (const file of formats.flatMap((format) => format.render(results, [])))
        this.directory.write({ ...file, name: join(name, file.name) });
    }
    return { scenario, result, signals: observer.signals };
  }

  /** Writes a scenario as an experiment in YAML. Returns the command that runs it, as data. */
  save(scenario: Scenario, name: string, file: string, remarks: readonly string[] = []): Rerun {
    const rerun = this.#rerun(this.shown(file), scenario.seed);
    const document = new Document(writtenOf(scenario, name), { aliasDuplicateObjects: false });
    const timeline = document.get('timeline') ?? document.getIn(['configuration', 'timeline']);
    for (const entry of isSeq(timeline) ? timeline.items : []) if (isCollection(entry)) entry.flow = true;
    document.commentBefore = [...remarks, printRerun(rerun)]
      .map((line) => ` ${line.replace(/[\s\p{Cc}]+/gu, ' ')}`)
      .join('\n');
    this.directory.write({ name: file, content: this.request.mask.ownText(document.toString({ lineWidth: 0 })) });
    return rerun;
  }

  shown(file: string): string {
    return shownPath(join(this.directory.path, file), this.#workingDirectory);
  }

  #rerun(experiment: string, seed: number): Rerun {
    const { environment, replayFlags, settings } = this.request;
    const flags = ['--env', environment.name, '--seed', String(seed), ...replayFlags, ...flagsOf(settings)];
    return { isOfTests: false, experiments: [experiment], flags, testCommand: [], repeatsInOneCase: false };
  }
}
