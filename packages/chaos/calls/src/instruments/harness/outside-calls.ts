import type { CaseRun } from '@qflow/core';
import { type Explained, explainMiss, type Outside } from '@qflow/outside';
import { type Application, explainUnnamed, recordWarnings, unnamedIn, warningsOf, whyUnguarded } from '@qflow/systems';
import { firstNodeOf } from '../settings.ts';
import { unlessInternal } from './internal-error.ts';

const SCAN = { everyMs: 50, share: 0.05 };

/** An outside call has not got the answer of its provider, so the outcome of its request proves nothing. */
export class Unanswered extends Error {
  override readonly name = 'Unanswered';
  readonly explained: Explained;

  constructor(explained: Explained) {
    super(`${explained.why}. ${explained.fix}`);
    this.explained = explained;
  }
}

/** The calls of the application to other addresses than those of its services. */
export class OutsideCalls {
  readonly #run: CaseRun;
  readonly #application: Application;
  readonly #outside: Outside | undefined;
  readonly #told = new Set<string>();
  readonly #positions = new Map<string, number>();
  /** The attempts of each unnamed address, when they were last read. */
  readonly #attempts = new Map<string, number>();
  /** The application also meets these refusals without a fault. */
  readonly #usual = new Set<string>();

  constructor(run: CaseRun, application: Application) {
    this.#run = run;
    this.#application = application;
    this.#outside = application.hosting.outsideOf?.(run.cluster);
  }

  /** Lets calls pass while the user's tests run: to the hosts with `record`, or without `outside` to all. @throws Error where replays could reach the outside */
  async record<Result>(runTests: () => Promise<Result>): Promise<Result> {
    const { egress } = this.#run.cluster;
    this.#outside?.setRecording(true);
    await egress?.pass?.(true);
    const over = new AbortController();
    const scanning = this.#application.requests.outside === undefined ? this.#scan(over.signal) : undefined;
    let scanError: unknown;
    scanning?.catch((thrown) => (scanError = thrown));
    const result = await runTests().finally(() => {
      this.#outside?.setRecording(false);
      over.abort();
      return egress?.pass?.(false);
    });
    unlessInternal(scanError);
    await this.warn();
    const why = await whyUnguarded(this.#application, this.#run.cluster);
    if (why !== null) throw new Error(why);
    return result;
  }

  /** For tests that run again: each request is answered from the place that it had in the recording. */
  beforeRequest(key: string): void {
    const { provider } = this.#outside ?? {};
    if (provider === undefined) return;
    provider.forgetWrites();
    provider.memory.position = this.#positions.get(key) ?? provider.memory.position;
    this.#positions.set(key, provider.memory.position);
  }

  async warn(): Promise<void> {
    const { hosting, requests } = this.#application;
    // Such tests have no file that names hosts, and their result lists each refusal as left out.
    if (hosting.tests && requests.outside === undefined) return;
    const fresh = (await warningsOf(this.#application, this.#run.cluster)).filter((one) => !this.#told.has(one));
    recordWarnings(this.#run, fresh);
    for (const warning of fresh) {
      this.#told.add(warning);
      this.#run.tell?.(`Warning: ${warning}`);
    }
  }

  /** The tests dial these addresses without any case, as a thread may do at any time. @param addresses each as `host:port` */
  expect(addresses: Iterable<string>): void {
    for (const address of addresses) this.#usual.add(`${firstNodeOf(this.#run.cluster).name} ${address}`);
  }

  /** Before a rewind or a new item. The result tells the first call since then that had no proper answer. */
  begin(): () => Explained | undefined {
    const { provider, misses } = this.#outside ?? {};
    const from = misses?.count ?? 0;
    provider?.forgetWrites();
    return () => misses?.since(from).map(explainMiss)[0];
  }

  /** Runs one attempt of a case. A refusal that only cases meet, such as that of a refund, would pass for a bug. @throws Unanswered */
  async during<Result>(attempt: () => Promise<Result>): Promise<Result> {
    if (!this.#application.hosting.refusesOutside) return attempt();
    for (const { key } of await this.#newRefusals()) this.#usual.add(key);
    const missed = this.begin();
    const attempted = attempt();
    await Promise.allSettled([attempted]);
    const refusal = (await this.#newRefusals()).find(({ key }) => !this.#usual.has(key));
    const explained = missed() ?? (refusal && explainUnnamed(this.#application, refusal));
    if (explained !== undefined) throw new Unanswered(explained);
    return attempted;
  }

  /** The connection of a program without an adapter shows only while it is open. */
  async #scan(signal: AbortSignal): Promise<void> {
    const { egress, clock } = this.#run.cluster;
    while (egress !== undefined && !signal.aborted) {
      const beganNs = clock.nowNs();
      await egress.unnamed();
      await clock.sleep(Math.max(SCAN.everyMs, (clock.nowNs() - beganNs) / 1e6 / SCAN.share), signal);
    }
  }

  async #newRefusals() {
    const all = await unnamedIn(this.#application, this.#run.cluster);
    const fresh = all
      .map((one) => ({ ...one, key: `${one.node} ${one.host}:${one.port}` }))
      .filter(({ key, attempts }) => attempts !== this.#attempts.get(key));
    for (const { key, attempts } of fresh) this.#attempts.set(key, attempts);
    return fresh;
  }
}
