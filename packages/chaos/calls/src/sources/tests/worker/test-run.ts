import { findDatabaseSwitch, HEADERS, type Message, type Route } from '@qflow/adapters';
import type { ProgramExit } from '@qflow/core';
import { endToEnd } from '../../../instruments/http/upstream.ts';
import { testsOf } from '../../../instruments/settings.ts';
import { EndpointNames, isQuery, operationIn } from '../../../plan/model/endpoint-names.ts';
import { type Invocation, lacksResponse, overHttp } from '../../../plan/model/invocation.ts';
import { namesFunction } from '../named-functions.ts';
import { type Given, runTests } from './command.ts';
import { type Handlers, openControl } from './control.ts';
import { findDroppedAdapter } from './dropped-adapter.ts';
import { PortForwards } from './port-forwards.ts';
import type { PausedServer } from './server.ts';
import type { Checkpoints, OwnStores } from './stores.ts';
import { describeDropped, describeEmbedded, describeStop, IN_PARALLEL, whySwapped } from './wording.ts';

const TICK_MS = 200;
const UNDO_MS = 1_000;
/** A build or a migration may come before the first test. */
const IDLE_MS = { atStart: 900_000, later: 180_000 };
/** A command that only retries a refused connection, so often and so recently, is ended after `idleMs`. */
const RETRIES = { least: 5, lastWithinMs: 10_000, idleMs: 20_000 };

/** A request of a test, with the headers that its adapter needs. */
export interface Sendable {
  /** The name of its test, or of the group whose set-up sends it. */
  readonly test: string;
  /** The same in each run of the command, whichever other tests run. */
  readonly key: string;
  readonly invocation: Invocation;
  readonly route: Route | undefined;
}

/** A request that a test is about to send. */
export interface Announced extends Sendable {
  readonly isWhole: boolean;
  /** A set-up sends it that several tests share. */
  readonly isShared: boolean;
  readonly forks: boolean;
  readonly hasOnlySqlite: boolean;
  readonly sharesTransaction?: boolean | undefined;
  readonly pid: number;
}

/** A request is named by the route of its framework, and otherwise as in traffic. */
export function endpointOf({ invocation, route }: Pick<Sendable, 'invocation' | 'route'>): string {
  const { kind, name, method } = invocation;
  if (kind === 'graphql') return `graphql${operationIn(invocation)}`;
  if (kind !== 'request' && kind !== 'handler') return `${kind} ${name}`;
  return new EndpointNames().of(invocation, [], route && `${method} ${route.template}`)();
}

type Told = 'begin' | 'end' | 'share' | 'login' | 'migrated' | 'selecting' | 'unloaded' | 'swapped';

/** Hears of the events of one run, and decides on its pauses. */
export interface Follower extends Pick<Handlers, 'dial'>, Partial<Pick<Handlers, 'write' | 'change' | 'program'>> {
  /** These get their messages after the run has dealt with them. */
  readonly on?: { readonly [Name in Told]?: (message: Message<Name>, pid: number) => unknown };
  /** Whether the test is to pause before it. */
  wants(announced: Announced): boolean;
  onResponse(announced: Announced, response: Message<'response'>): unknown;
  onDeclined?(announced: Announced, message: Message<'decline'>): void;
  /** The name that the test which begins now had in the observed run. A name may have a random part. */
  nameOf?(test: string): string;
  /** Ends the command, which then has no `exit`. */
  isLate?(): boolean;
}

/** One run of the command of the tests. */
export class TestRun {
  exit: ProgramExit | undefined;
  /** The last refusal after cases. */
  lateRefusal: Message<'refused'> | undefined;
  readonly #server: PausedServer;
  readonly #stores: OwnStores;
  readonly #checkpoints: Checkpoints | undefined;
  #follower: Follower;
  /** Its reason is an error, `idle` or `late`. */
  readonly #stopping = new AbortController();
  readonly #counts = new Map<string, number>();
  /** By pid. */
  readonly #wanted = new Map<number, Announced>();
  /** The requests that await their response, by their pid and their context. */
  readonly #open = new Map<string, Announced>();
  /** The names of the shared set-ups that run at present, the innermost last. */
  readonly #fixtures: string[] = [];
  readonly #pidsWithPglite = new Set<number>();
  #hasEndedTest = false;
  #running: { readonly test: string; readonly pid: number } | undefined;
  #pause: { readonly announced: Announced; readonly sinceMs: number; resume(): void } | undefined;
  /** Replies to the runner that waits for further tests. */
  #goOn: ((tests: readonly string[]) => void) | undefined;
  #isObserving = false;
  #lastPaused: string | undefined;
  #pausedMs = 0;
  #heardAtMs = performance.now();
  /** The refused connections since the last other message. */
  #retries = { count: 0, lastAtMs: 0 };
  #token = '';
  #wake = (): void => undefined;

  /** @param checkpoints absent where no test pauses */
  constructor(server: PausedServer, stores: OwnStores, follower: Follower, checkpoints?: Checkpoints) {
    this.#server = server;
    this.#stores = stores;
    this.#follower = follower;
    this.#checkpoints = checkpoints;
  }

  get isWaiting(): boolean {
    return this.#goOn !== undefined;
  }

  /** For a runner that waits. @param tests none: it ends */
  goOn(tests: readonly string[], follower = this.#follower): void {
    this.#follower = follower;
    this.#isObserving = false;
    this.#counts.clear();
    this.#lastPaused = undefined;
    this.#heardAtMs = performance.now();
    this.#goOn?.(tests);
    this.#goOn = undefined;
  }

  /**
   * A test stays paused until the next is asked for. Undefined: the runner waits, so `goOn` has to follow. An early return ends the command.
   * @throws Error where an adapter stops the run
   */
  async *pauses(given: Given): AsyncGenerator<Announced | undefined> {
    this.#isObserving = given.isObserving === true;
    const { run, application } = this.#server.instruments;
    const stopping = this.#stopping;
    run.signal.throwIfAborted();
    const forwards = new PortForwards(given.sandbox);
    const { port, token, close } = await openControl(this.#handlers(forwards), {
      onMessage: (kind) => {
        if (kind === 'dial' && !this.#isObserving) return;
        this.#heardAtMs = performance.now();
        this.#retries.count = 0;
      },
      onError: (thrown) => stopping.abort(thrown),
    });
    this.#token = token;
    const ending = AbortSignal.any([run.signal, stopping.signal]);
    const killing = new AbortController();
    const { signal } = killing;
    // An adapter that loses the tool puts the files of its case back, and exits.
    ending.addEventListener('abort', () => {
      close();
      setTimeout(() => killing.abort(), this.#pause ? UNDO_MS : 0);
    });
    const exited = forwards
      .openExit(port)
      .then(() => runTests(application, run.cluster, this.#stores, { ...given, port, token }, signal));
    exited.catch(() => undefined);
    const watching = setInterval(() => this.#watch(), TICK_MS);
    try {
      while (this.exit === undefined) {
        if (this.#pause === undefined && !this.isWaiting)
          this.exit = await Promise.race([
            exited,
            new Promise<undefined>((wake) => (this.#wake = () => wake(undefined))),
          ]);
        if (this.exit !== undefined) break;
        if (this.isWaiting) yield undefined;
        if (this.#pause === undefined) continue;
        yield this.#pause.announced;
        this.#resume();
      }
    } finally {
      clearInterval(watching);
      this.#goOn = undefined;
      stopping.abort('ended');
      await exited.catch(() => undefined);
      await forwards.close();
    }
    run.signal.throwIfAborted();
    this.throwIfStopped();
    if (stopping.signal.reason === 'late') this.exit = undefined;
    else if (stopping.signal.reason === 'idle')
      this.exit = {
        code: null,
        summary: `was silent for ${this.#idleMs / 1_000} s ("tests.idleTimeout"), and ${this.exit.summary}`,
      };
  }

  throwIfStopped(): void {
    if (this.#stopping.signal.reason instanceof Error) throw this.#stopping.signal.reason;
  }

  /** For a process whose only database runs inside it. */
  refusalOfEmbedded(pid: number): Error {
    const found = findDatabaseSwitch(this.#server.instruments.application.hosting.directory);
    return new Error(describeEmbedded(this.#pidsWithPglite.has(pid) ? 'PGlite' : 'SQLite', found));
  }

  get #idleMs(): number {
    const { idleTimeout } = testsOf(this.#server.instruments.application);
    if (idleTimeout !== undefined) return idleTimeout;
    const { count, lastAtMs } = this.#retries;
    if (count >= RETRIES.least && performance.now() - lastAtMs < RETRIES.lastWithinMs) return RETRIES.idleMs;
    return IDLE_MS[this.#hasEndedTest ? 'later' : 'atStart'];
  }

  #watch(): void {
    if (this.#pause !== undefined || this.isWaiting) return;
    this.#server.instruments.run.heartbeat?.();
    if (performance.now() - this.#heardAtMs > this.#idleMs) this.#stopping.abort('idle');
    if (this.#follower.isLate?.()) this.#stopping.abort('late');
    const isBeforeFirstTest = this.#isObserving && !this.#hasEndedTest && this.#running === undefined;
    if (isBeforeFirstTest)
      void findDroppedAdapter().then((dropped) => dropped && this.#stopping.abort(new Error(describeDropped(dropped))));
  }

  #resume(): void {
    const { announced, sinceMs, resume } = this.#pause!;
    this.#heardAtMs = performance.now();
    this.#pausedMs += this.#heardAtMs - sinceMs;
    this.#pause = undefined;
    this.#lastPaused = announced.test;
    resume();
  }

  #handlers(forwards: PortForwards): Handlers {
    const server = this.#server;
    const stores = this.#stores;
    const { run, log } = server.instruments;
    return {
      selecting: async (message, pid) => void (await this.#follower.on?.selecting?.(message, pid)),
      unloaded: (message, pid) => void this.#follower.on?.unloaded?.(message, pid),
      begin: async (message, pid) => {
        if (this.#pause !== undefined && pid !== this.#running?.pid) throw new Error(IN_PARALLEL);
        this.#running = { test: this.#follower.nameOf?.(message.test) ?? message.test, pid };
        await this.#follower.on?.begin?.(message, pid);
        await stores.applyRowSecurity();
      },
      end: (message, pid) => {
        this.#running = undefined;
        this.#hasEndedTest = true;
        this.#follower.on?.end?.(message, pid);
      },
      next: () =>
        new Promise((resolve) => {
          this.#goOn = (tests) => resolve({ tests });
          this.#wake();
        }),
      share: async (message, pid) => {
        if (message.fixture === undefined) this.#fixtures.pop();
        else this.#fixtures.push(message.fixture);
        await this.#follower.on?.share?.(message, pid);
      },
      login: (message, pid) => stores.login(message).then(() => void this.#follower.on?.login?.(message, pid)),
      container: stores.renew,
      statements: stores.execute,
      migrated: async (message, pid) => void (await this.#follower.on?.migrated?.(message, pid)),
      dial: async (message, pid) => {
        const reply = await this.#follower.dial(message, pid);
        if (reply.isAllowed) await forwards.onDial(message);
        else this.#retries = { count: this.#retries.count + 1, lastAtMs: performance.now() };
        return reply;
      },
      program: (message, pid) => this.#follower.program?.(message, pid),
      write: (message, pid) => this.#follower.write?.(message, pid),
      change: (message, pid) => this.#follower.change?.(message, pid) ?? { isDropped: false },
      mark: ({ store }) =>
        this.#checkpoints!.mark(store, this.#running !== undefined && this.#running.test !== this.#lastPaused),
      restore: (message) => this.#checkpoints!.restore(message),
      request: async (message, pid) => {
        if (this.#pause === undefined) await stores.applyRowSecurity();
        return { pauses: this.#pause === undefined && this.#onRequest(message, pid) };
      },
      response: async (message, pid) => {
        const announced = this.#open.get(`${pid} ${message.context}`);
        this.#open.delete(`${pid} ${message.context}`);
        if (announced !== undefined) await this.#follower.onResponse(announced, message);
      },
      pause: async (message, pid) => {
        if (this.#pause !== undefined) throw new Error(IN_PARALLEL);
        server.enter(await forwards.enter(message), this.#token);
        await new Promise<void>((resume) => {
          this.#pause = { announced: this.#wanted.get(pid)!, sinceMs: performance.now(), resume };
          this.#wake();
        });
      },
      decline: (message, pid) => this.#follower.onDeclined?.(this.#wanted.get(pid)!, message),
      clock: () => ({ pausedMs: this.#pausedMs + (this.#pause ? performance.now() - this.#pause.sinceMs : 0) }),
      refused: (refusal) => {
        if (refusal.isAfterCases) this.lateRefusal = refusal;
        server.onRefused(refusal);
      },
      replaced: server.onReplaced,
      traced: server.onTraced,
      error: server.onError,
      pglite: (_, pid) => void this.#pidsWithPglite.add(pid),
      swapped: ({ store }, pid) => {
        this.#follower.on?.swapped?.({ store }, pid);
        const why = whySwapped(stores.addresses.find(({ name }) => name === store)!.protocol);
        log.leaveOut('SQLite', why);
        if (this.#isObserving) run.tell?.(`The tests use SQLite; ${why}.`, 'detail');
      },
      stop: (stop) => Promise.reject(new Error(describeStop(stop))),
    };
  }

  #onRequest({ group = '', context, method, url, call, forks, ...message }: Message<'request'>, pid: number): boolean {
    const { hasOnlySqlite = false, mayBeStandIn = call !== undefined } = message;
    // A test of a function may use SQLite, although the tests of requests use a server.
    if (hasOnlySqlite && !lacksResponse(call ?? {})) throw this.refusalOfEmbedded(pid);
    const body = Buffer.from(message.body ?? '', 'base64');
    const headers = {
      ...endToEnd(message.headers),
      'content-length': String(body.length),
      [HEADERS.token]: this.#token,
      [HEADERS.context]: String(context),
    };
    const { entries } = testsOf(this.#server.instruments.application);
    const isUnnamed = call?.kind === 'function' && !entries.some((one) => namesFunction(one, call.name));
    const isDeclared = isUnnamed && call.isDeclared === true;
    const isGuessed = isUnnamed && !isDeclared;
    const invocation = { ...overHttp({ method, url, headers, body }), ...call, isDeclared, isGuessed, mayBeStandIn };
    const test = this.#running?.test ?? group;
    // A test that polls sends another number of reads in each run, so these have a count of their own. So has each function.
    const place = `${isQuery(invocation) ? 'read' : 'write'} ${call?.name ?? ''} ${this.#fixtures.at(-1) ?? test}`;
    const count = (this.#counts.get(place) ?? 0) + 1;
    this.#counts.set(place, count);
    const announced: Announced = {
      test,
      key: `${count} ${place}`,
      invocation,
      route: message.route,
      hasOnlySqlite,
      sharesTransaction: message.sharesTransaction,
      isWhole: message.body !== undefined,
      isShared: this.#running === undefined || this.#fixtures.length > 0,
      forks,
      pid,
    };
    this.#wanted.set(pid, announced);
    this.#open.set(`${pid} ${context}`, announced);
    return this.#follower.wants(announced);
  }
}
