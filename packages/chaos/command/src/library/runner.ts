import {
  ChaosTestRunner as CoreRunner,
  categoriesOf,
  type Experiment,
  type ExperimentPlace,
  type ExperimentResult,
  Misuse,
} from '@qflow/core';
import type { ChaosOptions } from './options.ts';
import { resolved } from './resolve.ts';
import { ChaosTestSuite } from './suite.ts';

type Outcome = Awaited<ReturnType<CoreRunner['run']>>;

/** One experiment as `result.json` has it, with its findings. `detail` repeats it, as in a run with a `place`. */
export type RunnerResult = ExperimentResult & Pick<Outcome, 'detail' | 'failurePoints' | 'resilientBehaviors'>;

/** Runs one experiment, given as a value or by its name. Takes any part of `ChaosTestConfig`, or none. */
export class ChaosTestRunner extends CoreRunner {
  readonly #options: ChaosOptions;

  /** @throws Misuse for a bad option */
  constructor(options: ChaosOptions = {}) {
    super(resolved(options).complete);
    this.#options = options;
  }

  override run(experiment: Experiment | string): Promise<RunnerResult>;
  override run(experiment: Experiment, place: ExperimentPlace): Promise<Outcome>;
  override async run(experiment: Experiment | string, place?: ExperimentPlace): Promise<RunnerResult | Outcome> {
    if (place !== undefined) return super.run(experiment as Experiment, place);
    const name: unknown = typeof experiment === 'string' ? experiment : experiment?.name;
    if (typeof name !== 'string' || !name.includes('/')) {
      throw new Misuse(
        'experiment',
        'run() takes one experiment, or a name such as "nodes/leader-failure"; ChaosTestSuite runs suites',
      );
    }
    const results = await new ChaosTestSuite({ ...this.#options, names: [], experiments: [experiment] }).run();
    const { details, failurePoints, resilientBehaviors } = categoriesOf(results).find(
      ({ totalTests }) => totalTests > 0,
    )!;
    const detail = details[0]!;
    return { ...detail, detail, failurePoints, resilientBehaviors };
  }
}
