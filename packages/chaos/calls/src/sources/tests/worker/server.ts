import { HEADERS, type Message, RESET_PATH } from '@qflow/adapters';
import { isNodeEvent } from '@qflow/checkers';
import type { CaseRun, Cluster, ClusterNode } from '@qflow/core';
import type { Application } from '@qflow/systems';
import type { CaseLog } from '../../../instruments/harness/case-log.ts';
import type { TracedEvent } from '../../../instruments/harness/entry.ts';
import {
  type Instruments,
  instrumentsOf,
  type MockedCall,
  type Sandbox,
} from '../../../instruments/harness/instruments.ts';
import type { Exit } from '../../../instruments/harness/processes.ts';
import { send } from '../../../instruments/http/upstream.ts';
import { firstNodeOf } from '../../../instruments/settings.ts';
import { WAITS } from '../../../instruments/trace/waits.ts';
import { Untested } from '../../../plan/model/untested.ts';
import { nameOfRefusal, reasonAfterRefusal, refusedPart, replacedPart } from './wording.ts';

const RESET_WITHIN_MS = 30_000;
/** A fork that takes longer to respond is busy. */
const IDLE_WITHIN_MS = 1_000;
const LONGEST_STACK = 20_000;

/** A paused test, in the place of the server that the engine knows. */
export class PausedServer implements Sandbox {
  readonly instruments: Instruments;
  readonly isAlone: boolean;
  hasToldIdle = false;
  readonly #requests = { sent: 0, open: 0 };
  #pause: (Message<'pause'> & { readonly token: string }) | undefined;
  readonly #node: string;
  readonly #exits: Exit[] = [];
  /** Since they were last taken. */
  #refusals: Message<'refused'>[] = [];
  /** The requests of this pause meet these refusals without a fault too. */
  readonly #usual = new Set<string>();
  #isCutting = false;
  /** Stands for the second fork. That one never tells whether it is idle. */
  #second: ClusterNode | undefined;
  #hasReplacedCache = false;
  /** One period for each rewind. */
  readonly #mocked = [{ fromNs: Number.NEGATIVE_INFINITY, calls: [] as MockedCall[] }];

  events: readonly TracedEvent[] = [];
  /** The last error that the application has reported. */
  lastError: string | undefined;

  constructor(run: CaseRun, application: Application, log?: CaseLog) {
    const { cluster } = run;
    this.#node = firstNodeOf(cluster).name;
    this.isAlone = application.services
      .slice(1)
      .every(({ role, calls = [] }) => role !== 'worker' && calls.length === 0);
    const locate: Cluster['locate'] = (node) => ({
      ...cluster.locate!(node),
      ...(node.name === this.#node && { url: `http://127.0.0.1:${this.#pause?.port}` }),
      ...(node === this.#second && { url: `http://127.0.0.1:${this.#pause?.secondPort}` }),
    });
    const exits = () => [...run.exits(), ...this.#exits].sort((one, other) => one.event.time - other.event.time);
    const own = { ...run, cluster: Object.create(cluster, { locate: { value: locate } }), exits };
    this.instruments = instrumentsOf(own, application, undefined, this, log);
  }

  get forks(): boolean {
    return this.#pause?.forks !== false;
  }

  get hasDjango(): boolean {
    return this.#pause?.hasDjango === true;
  }

  /** @param pause with the ports that this process dials */
  enter(pause: Message<'pause'>, token: string): void {
    this.#pause = { ...pause, token };
    this.hasToldIdle = false;
    this.#refusals = [];
    this.#usual.clear();
    this.#hasReplacedCache = false;
  }

  /** Puts back the files, the mocks and, with forks, all memory. */
  async reset(): Promise<void> {
    const { resetPort, token } = this.#pause!;
    const { signal } = this.instruments.run;
    const request = { method: 'POST', url: RESET_PATH, headers: { [HEADERS.token]: token }, body: Buffer.alloc(0) };
    const response = await send({ url: `http://127.0.0.1:${resetPort}` }, request, RESET_WITHIN_MS, signal);
    signal.throwIfAborted();
    if (Object(response).status !== 200) throw new Error('the process of its test has ended, or does not respond');
    this.#second = undefined;
    this.events = [];
    this.#mocked.push({ fromNs: this.instruments.run.cluster.clock.nowNs(), calls: [] });
  }

  mockedCallsAround(timeNs: number): readonly MockedCall[] {
    return this.#mocked.findLast(({ fromNs }) => fromNs <= timeNs)!.calls;
  }

  whyNoSecondProcess(): string | undefined {
    if (!this.forks)
      return 'Node.js cannot fork a test, so lock the row in the database, or state "singleProcess: true"';
    const isFaked = this.#hasReplacedCache || this.#pause?.secondPort === undefined;
    return isFaked ? 'the tests keep a cache in memory, whose locks all processes may share in production' : undefined;
  }

  secondProcess(): ClusterNode {
    this.#second ??= { ...firstNodeOf(this.instruments.run.cluster) };
    return this.#second;
  }

  readonly onTraced = (event: Message<'traced'>): void => {
    this.events = [...this.events, { ...event, timeNs: this.instruments.run.cluster.clock.nowNs() }];
  };

  readonly during: Sandbox['during'] = async (send) => {
    const requests = this.#requests;
    const place = ++requests.sent;
    const wasAlone = ++requests.open === 1;
    this.hasToldIdle = false;
    const response = await send().finally(() => requests.open--);
    // The responses of a race may overtake each other.
    const isLast = wasAlone && place === requests.sent;
    const saysIdle = typeof response === 'object' && response.headers[HEADERS.idle] !== undefined;
    this.hasToldIdle = isLast && saysIdle && this.isAlone && this.#pause?.tellsIdle === true && !this.#second;
    return response;
  };

  async isIdle(): Promise<boolean> {
    if (!this.#pause?.tellsIdle || !this.isAlone || this.#second) return false;
    const { port, token } = this.#pause;
    const request = {
      method: 'GET',
      url: '/',
      headers: { [HEADERS.token]: token, [HEADERS.idle]: '1' },
      body: Buffer.alloc(0),
    };
    const { signal } = this.instruments.run;
    return Object(await send({ url: `http://127.0.0.1:${port}` }, request, IDLE_WITHIN_MS, signal)).status === 200;
  }

  /** A refusal that only a case meets, such as that of a refund, would pass for a bug. @throws Untested */
  readonly resetForCase = async (): Promise<void> => {
    const refusal = this.#refusals.splice(0).find((one) => !this.#usual.has(nameOfRefusal(one)));
    if (refusal !== undefined) throw new Untested(reasonAfterRefusal(refusal));
    await this.reset();
  };

  dropRefusals(): boolean {
    return this.#refusals.splice(0).some((one) => !this.#usual.has(nameOfRefusal(one)));
  }

  /** After a request without a fault. */
  takeRefusal(): Message<'refused'> | undefined {
    for (const one of this.#refusals) this.#usual.add(nameOfRefusal(one));
    return this.#refusals.splice(0)[0];
  }

  readonly onRefused = (refusal: Message<'refused'>): void => {
    const { what, why } = refusedPart(refusal);
    if (!refusal.isAfterCases && refusal.kind !== 'datagram') this.#refusals.push(refusal);
    this.instruments.log.leaveOut(what, why);
  };

  readonly onReplaced = (part: Message<'replaced'>): void => {
    const { log, stores, run } = this.instruments;
    const { what, why } = replacedPart(part);
    log.leaveOut(what, why);
    const name = part.kind === 'mock' ? `the mocked call of ${what}` : what;
    if (['mock', 'mail', 'job'].includes(part.kind))
      this.#mocked.at(-1)!.calls.push({ name, timeNs: run.cluster.clock.nowNs() });
    if (part.kind === 'cache') this.#hasReplacedCache = true;
    if (part.kind === 'mail') stores.onReplaced('mail');
    if (part.kind === 'job') stores.onReplaced(`job ${part.name}`);
  };

  readonly onError = ({ stack, summary, isFatal }: Message<'error'>): void => {
    const { cluster, history } = this.instruments.run;
    const node = this.#node;
    if (this.#isCutting) return;
    this.lastError = summary;
    cluster.appendError!(firstNodeOf(cluster), `${stack.slice(-LONGEST_STACK)}\n`);
    if (!isFatal) return;
    history.nodeEvent({ node, event: 'uncaught-error', value: null, honest: true, time: cluster.clock.nowNs() });
    this.#exits.push({
      event: history.soFar().events.findLast(isNodeEvent)!,
      how: 'an uncaught error would end a real server',
      error: summary,
    });
  };

  /** Without forks, only a cut ends the transactions that requests have left open. */
  async restart(): Promise<void> {
    const { recorder } = this.instruments;
    await this.reset();
    if (this.forks || recorder.reading.inTransaction.length === 0) return;
    this.#isCutting = true;
    try {
      await recorder.tap.disconnect([this.#node]);
      await recorder.tap.disconnect([]);
      await recorder.listen('exit', WAITS.exit.ms);
    } finally {
      this.#isCutting = false;
    }
  }
}
