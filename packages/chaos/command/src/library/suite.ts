import { type ChaosTestResults, ChaosTestSuite as CoreSuite } from '@qflow/core';
import { type ChaosOptions, validate } from './options.ts';
import { resolved } from './resolve.ts';

/** Runs experiments one after another, and resolves with their results. Takes any part of `ChaosTestConfig`, or none. */
export class ChaosTestSuite extends CoreSuite {
  readonly #options: ChaosOptions;

  /** @throws Misuse for a bad option or an unknown name */
  constructor(options: ChaosOptions = {}) {
    super(resolved(options).complete);
    this.#options = options;
  }

  /** A failed experiment is a result, not an error. With a `place`, the caller decides what is written. */
  override async run(): Promise<ChaosTestResults> {
    if (this.#options.place !== undefined) return super.run();
    return (await import('./run.ts')).runLikeCommand(this.#options);
  }
}

/** A class for one suite. `experiments` chooses within it, with or without the suite's name. */
const suiteClass = (suite: string): (new (options?: ChaosOptions) => ChaosTestSuite) =>
  class extends ChaosTestSuite {
    constructor(options: ChaosOptions = {}) {
      validate(options);
      const chosen = (options.experiments ?? options.names ?? []).map((one) =>
        typeof one !== 'string' || one === suite || one.startsWith(`${suite}/`) ? one : `${suite}/${one}`,
      );
      super({ ...options, names: [], experiments: chosen.length > 0 ? chosen : [suite] });
    }
  };

/** A `ChaosTestSuite` of the suite `nodes`; its results are in `nodeFailure`. */
export class NodeFailureTests extends suiteClass('nodes') {}

/** A `ChaosTestSuite` of the suite `network`; its results are in `networkPartition`. */
export class NetworkPartitionTests extends suiteClass('network') {}

/** A `ChaosTestSuite` of the suite `resources`; its results are in `resourceExhaustion`. */
export class ResourceExhaustionTests extends suiteClass('resources') {}

/** A `ChaosTestSuite` of the suite `distributed`; its results are in `distributedSystem`. */
export class DistributedSystemChaosTests extends suiteClass('distributed') {}

/** A `ChaosTestSuite` of the suite `byzantine`; its results are in `byzantineNode`. */
export class ByzantineNodeTests extends suiteClass('byzantine') {}
