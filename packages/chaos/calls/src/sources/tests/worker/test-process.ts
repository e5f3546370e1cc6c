import type { Given } from './command.ts';
import { Pauses } from './pauses.ts';
import type { PausedServer } from './server.ts';
import { type Checkpoints, type OwnStores, openCheckpoints } from './stores.ts';
import { type Announced, type Follower, TestRun } from './test-run.ts';

/**
 * One start of the command in a worker. With `goesOn`, pytest and unittest wait after their tests, and run further ones on request.
 * So the imports, the migrations and the shared set-ups of a project are paid once.
 */
export class TestProcess {
  readonly run: TestRun;
  readonly pauses: Pauses;
  /** The tests that it was given before its present ones. */
  readonly earlierTests = new Set<string>();
  /** It has begun in a sandbox without a way to a container engine, so it can leave nothing behind. */
  readonly #isSelfContained: boolean;
  readonly #server: PausedServer;
  readonly #checkpoints: Checkpoints;
  readonly #steps: ReturnType<TestRun['pauses']>;
  /** Undefined: all that have run. */
  readonly #loaded: ReadonlySet<string> | undefined;
  #tests: readonly string[];
  #closed: Promise<void> | undefined;

  static async start(server: PausedServer, stores: OwnStores, given: Given, follower: Follower) {
    const { application, run } = server.instruments;
    const checkpoints = await openCheckpoints(application, run.cluster);
    return new TestProcess(server, stores, checkpoints, given, follower);
  }

  private constructor(
    server: PausedServer,
    stores: OwnStores,
    checkpoints: Checkpoints,
    given: Given,
    follower: Follower,
  ) {
    const { chosen } = given;
    this.run = new TestRun(server, stores, follower, checkpoints);
    this.pauses = new Pauses(server, checkpoints);
    this.#isSelfContained = given.isObserving === true;
    this.#server = server;
    this.#checkpoints = checkpoints;
    this.#steps = this.run.pauses(given);
    this.#tests = chosen?.tests ?? [];
    this.#loaded = chosen && new Set([...chosen.tests, ...(chosen.later ?? [])]);
  }

  canRun(tests: readonly string[]): boolean {
    return this.run.isWaiting && tests.every((test) => this.#loaded?.has(test) ?? true);
  }

  /** `announced` then gives their pauses. */
  goOn(tests: readonly string[], follower: Follower): this {
    for (const test of this.#loaded === undefined ? tests : this.#tests) this.earlierTests.add(test);
    this.#tests = tests;
    this.pauses.forgetTest();
    this.run.goOn(tests, follower);
    return this;
  }

  /** Until it waits for further tests, or has ended. A test stays paused until the next is asked for. An early return kills it. */
  async *announced(): AsyncGenerator<Announced> {
    try {
      for (let step = await this.#steps.next(); !step.done && step.value; step = await this.#steps.next())
        yield step.value;
      for (const { what, why } of this.#checkpoints.timeline.leftOut) this.#server.instruments.log.leaveOut(what, why);
    } finally {
      if (!this.run.isWaiting) await this.#kill();
    }
  }

  /** Lets one that waits clean up, as after its last test. */
  async end(): Promise<void> {
    if (this.run.isWaiting && !this.#isSelfContained) {
      this.run.goOn([]);
      await this.announced().next();
    }
    await this.#kill();
  }

  async #kill(): Promise<void> {
    await this.#steps.return(undefined).finally(() => (this.#closed ??= this.#checkpoints.timeline.close()));
  }
}
