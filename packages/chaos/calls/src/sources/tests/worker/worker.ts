import type { CaseRun, DataCopy, Sandbox, SandboxRequest } from '@qflow/core';
import type { Application } from '@qflow/systems';
import { deployAnew } from '../../../engine/origins/deployment.ts';
import type { CaseLog } from '../../../instruments/harness/case-log.ts';
import { type Instruments, observing, openStores } from '../../../instruments/harness/instruments.ts';
import type { Given } from './command.ts';
import { PausedServer } from './server.ts';
import { type OwnStores, ownStoresOf } from './stores.ts';
import { TestProcess } from './test-process.ts';
import type { Follower } from './test-run.ts';

/** A deployment that runs the command of the tests, once or several times. */
export class Worker {
  readonly server: PausedServer;
  readonly #retiring = new AbortController();
  /** Of the last start. */
  process: TestProcess | undefined;
  #isUsed = false;

  /** Leaves no call held and no connection open, however the work ends. */
  static use(run: CaseRun, application: Application, log: CaseLog, work: (worker: Worker) => Promise<void>) {
    const worker = new Worker(run, application, log);
    const ended = observing(worker.instruments, () => work(worker).finally(() => worker.endProcess()), true);
    return ended.catch((thrown) => (worker.isRetired && !run.signal.aborted ? undefined : Promise.reject(thrown)));
  }

  private constructor(run: CaseRun, application: Application, log: CaseLog) {
    const signal = AbortSignal.any([run.signal, this.#retiring.signal]);
    this.server = new PausedServer({ ...run, signal }, application, log);
  }

  get instruments(): Instruments {
    return this.server.instruments;
  }

  get isRetired(): boolean {
    return this.#retiring.signal.aborted;
  }

  /** Ends its command and its present case at once. Nothing that it sees from now on counts. */
  retire(reason: Error): void {
    this.#retiring.abort(reason);
  }

  /** The services that it starts from now on run there too. */
  async sandboxFor(request: SandboxRequest): Promise<Sandbox> {
    const opened = await this.instruments.run.cluster.openSandbox!(request);
    if ('why' in opened) throw new Error(`a worker has lost its sandbox, since ${opened.why}`);
    return opened;
  }

  /** @param stores those of `freshStores` */
  async start(given: Given, stores: OwnStores, follower: Follower): Promise<TestProcess> {
    this.process = await TestProcess.start(this.server, stores, given, follower);
    return this.process;
  }

  /** Ends the process that may still wait. Each command finds the stores as the first did. @param copy they begin with this data instead */
  async freshStores(copy?: DataCopy): Promise<OwnStores> {
    const { instruments } = this;
    await this.endProcess();
    await (this.#isUsed || copy ? deployAnew(instruments, copy) : openStores(instruments));
    this.#isUsed = true;
    return ownStoresOf(instruments.application, instruments.run.cluster);
  }

  /** Its clean-up decides nothing. */
  async endProcess(): Promise<void> {
    const { process } = this;
    this.process = undefined;
    await process?.end().catch(() => undefined);
  }
}
