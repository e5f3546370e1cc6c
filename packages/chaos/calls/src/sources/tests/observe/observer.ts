import { readFileSync } from 'node:fs';
import type { Message } from '@qflow/adapters';
import type { DataCopy } from '@qflow/core';
import { counted } from '@qflow/core';
import { socketsOf, socketTable } from '@qflow/host';
import { reportsError } from '@qflow/systems';
import { digestOf } from '../../../cases/case-id.ts';
import { detectRedelivery, partsOfRequest, routeOf } from '../../../engine/entries/webhooks.ts';
import type { Instruments } from '../../../instruments/harness/instruments.ts';
import type { Since } from '../../../instruments/harness/since.ts';
import { jsonIn } from '../../../instruments/http/message.ts';
import type { Statement } from '../../../instruments/trace/statement.ts';
import { isQuery } from '../../../plan/model/endpoint-names.ts';
import { fieldsOf, isSignIn, lacksResponse, steadyInputOf } from '../../../plan/model/invocation.ts';
import type { UntestedReason } from '../../../plan/model/untested.ts';
import { loginOf } from '../../../plan/model/values.ts';
import type { Observation, Outcome } from '../observation.ts';
import { Outreach } from '../worker/outreach.ts';
import { MOST_READS } from '../worker/pauses.ts';
import { canBeSent } from '../worker/replay.ts';
import type { OwnStores } from '../worker/stores.ts';
import { type Announced, endpointOf, type Follower } from '../worker/test-run.ts';
import { reasonAfterDecline, UNSHARED_TRANSACTION } from '../worker/wording.ts';
import { CallLog } from './call-log.ts';

/** The memory of the test process is read after so many tests. */
const MEMORY_EVERY = 50;

/** The stores after their migrations. */
export interface MigratedCopy {
  readonly data: DataCopy;
  /** Django's adapter has asked for it, and skips the migrations on it. Any other set-up runs once more, and may not bear that. */
  readonly isOfDjango: boolean;
}

export interface ObservedTest {
  readonly file: string;
  outcome?: Message<'end'>['outcome'];
  hasRequest: boolean;
  /** Its calls outside of invocations and shared set-ups. */
  readonly calls: Statement[];
}

interface Seen extends Omit<Observation, 'statements' | 'commits' | 'carrier'> {
  readonly calls: Statement[];
  readonly pid: number;
  /** Its adapter can run cases although its test has an open transaction. */
  readonly mayBeInTransaction: boolean;
}

export const outcomeOf = ({ status, json }: Message<'response'>): Outcome => ({
  status,
  reportsError: json === undefined ? undefined : reportsError(jsonIn(json) ?? {}),
});

/** A function that sends a request is a helper of the tests, and that request is the entry. */
const mayHoldRequests = ({ invocation }: Announced): boolean =>
  lacksResponse(invocation) || invocation.kind === 'handler';

/** Follows a run of the tests without any pause, and keeps a small record of each request. */
export class Observer implements Follower {
  readonly calls: CallLog;
  /** In the order of the run. */
  readonly tests = new Map<string, ObservedTest>();
  /** The project's own message for each test, group or file that has failed. */
  readonly failures = new Map<string, string | undefined>();
  /** The stores to which an adapter has led a connection. */
  readonly called = new Set<string>();
  readonly outreach = new Outreach();
  /** The ids of the functions that have called a store inside a request or a task. */
  readonly functionsOfEntries = new Set<string>();
  /** A process that has run a function while it had only an embedded database. */
  pidWithSqlite: number | undefined;
  /** The last runner that has come to the choice of its tests. */
  runner: string | undefined;
  /** The first process of Python that has gone on without its adapter. */
  unloaded: Message<'unloaded'> | undefined;
  /** The protocol of the store that has taken the place of Django's SQLite. */
  inPlaceOfSqlite: string | undefined;
  copy: MigratedCopy | undefined;
  peakBytes = 0;
  /** A request has run in a transaction of its test, in whose place cases get connections of their own. */
  hasSharedTransaction = false;
  readonly #instruments: Instruments;
  readonly #stores: OwnStores;
  readonly #since: Since | undefined;
  readonly #seen: Seen[] = [];
  /** The processes that run tests, or that call a store. Any other is a proxy or a mock that the tests have started. */
  readonly #ofApplication = new Set<number>();
  #test: ObservedTest | undefined;
  #openFixtures = 0;
  #open: { readonly announced: Announced; readonly calls: Statement[]; untestedReason?: UntestedReason } | undefined;
  #reads: { readonly test: string; readonly endpoint: string }[] = [];
  /** The endpoint of the last write of the present test, whose work may go on. */
  #lastWrite: string | undefined;
  #ended = 0;
  #hasCopied = false;

  constructor(instruments: Instruments, stores: OwnStores, since: Since | undefined) {
    this.calls = new CallLog(instruments.recorder.tap, instruments.run.cluster.clock);
    this.#instruments = instruments;
    this.#stores = stores;
    this.#since = since;
  }

  readonly on: NonNullable<Follower['on']> = {
    selecting: async ({ runner }) => {
      this.runner = runner;
      await this.#copyIfMigrated();
    },
    unloaded: (message) => (this.unloaded ??= message),
    swapped: ({ store }) =>
      (this.inPlaceOfSqlite = this.#stores.addresses.find(({ name }) => name === store)?.protocol),
    begin: async ({ test, file }, pid) => {
      await this.#copyIfMigrated();
      this.#closeRequest();
      this.#noteFunctions(this.tests.size === 0);
      this.#ofApplication.add(pid);
      this.#test = this.tests.get(test) ?? { file, hasRequest: false, calls: [] };
      this.tests.set(test, this.#test);
      this.#collectOutsideRequests();
    },
    end: ({ test, outcome, error }, pid) => {
      this.#closeRequest();
      this.#noteFunctions(false);
      if (this.#test !== undefined) this.#test.outcome = outcome;
      if (outcome === 'failed') this.failures.set(test, error);
      this.#test = undefined;
      this.#lastWrite = undefined;
      this.#collectOutsideRequests();
      if (this.#ended++ % MEMORY_EVERY === 0) this.peakBytes = Math.max(this.peakBytes, residentBytesOf(pid));
      this.#instruments.run.onCase(`observing: ${counted(this.#ended, 'test')}, ${this.failures.size} failed`, 0, 0);
    },
    share: async ({ fixture }) => {
      if (fixture === undefined) await this.#copyIfMigrated();
      this.#openFixtures += fixture === undefined ? -1 : 1;
      this.#collectOutsideRequests();
    },
    login: ({ store }, pid) => {
      this.called.add(store);
      this.#ofApplication.add(pid);
    },
    migrated: async () => {
      if (!this.copy?.isOfDjango) await this.#copyStores(true);
    },
  };

  dial(message: Message<'dial'>) {
    this.outreach.onDial(message);
    return { isAllowed: true };
  }

  program(message: Message<'program'>): void {
    this.outreach.onProgram(message);
  }

  wants(announced: Announced): boolean {
    this.#instruments.outside.beforeRequest(announced.key);
    if (announced.hasOnlySqlite) this.pidWithSqlite = announced.pid;
    // The request of another process is part of the open one, unless that process only passes requests on.
    const isNested = this.#open !== undefined && this.#open.announced.pid !== announced.pid;
    const isInCall = this.#open !== undefined && mayHoldRequests(this.#open.announced);
    if (isNested && !isInCall && this.#ofApplication.has(this.#open!.announced.pid)) return false;
    this.#closeRequest();
    this.#noteFunctions(this.#test?.hasRequest !== true);
    this.#open = { announced, calls: [] };
    this.calls.collectIn(this.#open.calls);
    return false;
  }

  onDeclined(announced: Announced, message: Message<'decline'>): void {
    if (announced === this.#open?.announced) this.#open.untestedReason ??= reasonAfterDecline(message);
  }

  async onResponse(announced: Announced, response: Message<'response'>): Promise<void> {
    if (announced === this.#open?.announced) this.#closeRequest(response);
    for (const code of response.functions ?? []) this.functionsOfEntries.add(code);
    await this.outreach.scan(announced.pid);
    if (this.#ofApplication.has(announced.pid)) return;
    // A native client, such as Prisma's engine, connects past the adapter.
    const ports = this.#stores.addresses.map(({ proxiedPort }) => proxiedPort);
    const toStores = (await socketTable('tcp')).filter(({ remote }) => ports.includes(remote.port));
    const own = socketsOf(announced.pid) ?? [];
    if (toStores.some(({ file }) => own.includes(file))) this.#ofApplication.add(announced.pid);
  }

  /** All requests to the application, also those of failed tests. */
  conclude(): readonly Observation[] {
    this.#closeRequest();
    this.#noteFunctions(false);
    const own = this.#seen.filter(({ pid }) => this.#ofApplication.has(pid));
    const passed = [...this.tests].flatMap(([name, { outcome }]) => (outcome === 'passed' ? name : []));
    const carrierOf = (test: string): string | undefined =>
      this.tests.has(test) ? test : (passed.find((name) => name.startsWith(test)) ?? passed[0]);
    const uncommitted = this.calls.uncommitted.periods;
    return (own.length > 0 ? own : this.#seen).map(({ calls, pid, mayBeInTransaction, ...seen }) => ({
      ...seen,
      ...(uncommitted.has(calls) &&
        !mayBeInTransaction && { isRepeatable: false, untestedReason: UNSHARED_TRANSACTION }),
      carrier: carrierOf(seen.test),
      statements: this.calls.table.setOf(calls),
      commits: this.calls.commits.get(calls) ?? 0,
    }));
  }

  async #copyIfMigrated(): Promise<void> {
    const isEarly = !this.#hasCopied && this.#seen.length === 0 && this.#open === undefined;
    // One case has no use for a copy.
    if (isEarly && typeof this.#instruments.run.selection !== 'object' && (await this.calls.mayCopyStores()))
      await this.#copyStores(false);
  }

  async #copyStores(isOfDjango: boolean): Promise<void> {
    const { run, stores } = this.#instruments;
    const names = this.#stores.addresses.flatMap(({ name, protocol }) =>
      /^(postgres|mysql)$/.test(protocol) ? name : [],
    );
    this.#hasCopied = true;
    await stores.close();
    const data = await run.cluster.firstStart?.copy?.(
      run.cluster.nodes.filter(({ service }) => names.includes(service!)),
    );
    this.copy = data && { data, isOfDjango };
  }

  #collectOutsideRequests(): void {
    this.calls.collectIn(this.#open?.calls ?? (this.#openFixtures === 0 ? this.#test?.calls : undefined));
  }

  /** @param response absent where the test has gone on without one */
  #closeRequest(response?: Message<'response'>): void {
    if (this.#open === undefined) return;
    const { announced, calls, untestedReason } = this.#open;
    const { test, key, invocation, isWhole, isShared, forks, sharesTransaction = false, pid } = announced;
    this.#open = undefined;
    this.#collectOutsideRequests();
    const route = announced.route ?? response?.route;
    const endpoint = endpointOf({ invocation, route });
    const { kind, isGuessed = false, isDeclared, mayBeStandIn = false, isOfBody, code } = invocation;
    const isEntry = response === undefined ? !mayHoldRequests(announced) : response.status !== 0;
    if (!isEntry || (isGuessed && !isOfBody)) {
      if (!isShared) this.#test?.calls.push(...calls);
      return;
    }
    const isRead = isQuery(invocation);
    const isRefused = (response?.status ?? 0) >= 400;
    const reads = this.#reads.filter((read) => read.test === test);
    const names = [routeOf(invocation.method, invocation.url), endpoint];
    this.hasSharedTransaction ||= sharesTransaction;
    this.#seen.push({
      key,
      order: this.#seen.length,
      test,
      isShared,
      kind,
      isGuessed,
      isDeclared,
      mayBeStandIn,
      code,
      endpoint,
      hasRoute: route !== undefined,
      isRead,
      isEvent:
        invocation.isRedelivered === true ||
        detectRedelivery(this.#instruments.application, names, partsOfRequest(invocation)) !== undefined,
      mayWriteLate: !forks,
      outcome: response && outcomeOf(response),
      fields: digestOf(Object.keys(fieldsOf(invocation)).sort().join()),
      input: digestOf(steadyInputOf(invocation)),
      login: loginOf(invocation),
      isSignIn: isSignIn(invocation),
      reads: reads.map((read) => read.endpoint),
      isRepeatable: canBeSent(announced) && untestedReason === undefined,
      untestedReason: isWhole ? untestedReason : { cause: 'too-large' },
      calls,
      pid,
      mayBeInTransaction: forks || sharesTransaction,
    });
    // A guessed function may prove to be a set-up.
    if (isGuessed) {
      this.#noteFunctions(this.#test?.hasRequest !== true, endpoint);
      return;
    }
    if (isRead) this.#reads = [...reads, { test, endpoint }].slice(-MOST_READS);
    else this.#lastWrite = endpoint;
    if (this.#test !== undefined && !isShared) this.#test.hasRequest = true;
    this.#since?.note({ kind: isRefused ? 'refusal' : 'request', endpoint });
  }

  /**
   * For the functions that have run outside of a request.
   * @param isSetUp they have prepared the tests, or this one's first request
   * @param guessed the function that has run them
   */
  #noteFunctions(isSetUp: boolean, guessed?: string): void {
    if (this.#since === undefined) return;
    const endpoint = this.#lastWrite;
    const lines = this.#since.log.take();
    this.#since.note(isSetUp ? { kind: 'start' } : endpoint ? { kind: 'nearby', endpoint } : { kind: 'other' }, lines);
    if (guessed !== undefined) this.#since.note({ kind: 'nearby', endpoint: guessed }, lines);
  }
}

/** 0 without /proc. */
function residentBytesOf(pid: number): number {
  try {
    return 1_024 * Number(/^VmHWM:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0);
  } catch {
    return 0;
  }
}
