// The contract between the tool and its adapters, which run inside the user's processes. Both ship together, so it has no versions.

/** Holds `Settings` as JSON. An adapter reads it once, since tests replace the environment. */
export const SETTINGS_VARIABLE = 'QFLOW_CHAOS_ADAPTER';

export const STORE_PROTOCOLS = ['postgres', 'mysql', 'redis', 'mongodb'] as const;

export type StoreProtocol = (typeof STORE_PROTOCOLS)[number];

/** A mail or a job that tests keep in memory counts like a call of this protocol. */
export const REPLACED_PROTOCOL = 'http';

/** The package that ends the stop `missing-driver`. */
export const djangoDriverOf = (protocol: StoreProtocol): string =>
  protocol === 'mysql' ? 'mysqlclient' : 'psycopg[binary]';

export interface Settings {
  /** The root of the project. */
  readonly directory: string;
  /** While this file exists, each call that a store answers with an error appends its stack, as a line of JSON. */
  readonly stacksFile: string;
  /** Absent in a server of `traffic` or of written operations, where the adapter pauses nothing. */
  readonly tests?: TestSettings;
  readonly egress?: EgressSettings | undefined;
  /** Only with `--since`. */
  readonly coverage?: CoverageSettings | undefined;
}

/** The adapter tells which functions of the changed files run. All paths are absolute, and have no symbolic links. */
export interface CoverageSettings {
  /** All processes of a deployment append to it, a `CoverageLine` at a time. The first creates it. */
  readonly logFile: string;
  readonly service: string;
  /** Of the repository. */
  readonly root: string;
  readonly files: readonly string[];
}

/**
 * A line of JSON in `logFile`. It names the source where a source map leads to an existing file, and else the file that runs.
 * It is written by the time that `CoverageLog.take` reads, or its process exits. A signal that kills Node.js loses its latest functions.
 */
export type CoverageLine =
  /**
   * A file below `root`, outside `node_modules` and `site-packages`. Also a possible copy of one of `files` in any place: it has the
   * same name, in a folder of the same name. A process tells each at least once.
   */
  | { readonly service: string; readonly loaded: string }
  /**
   * A function of `files` has begun, since the tool's last reading. `line` counts from 1, and lies between its first decorator and
   * its first statement. The body of a module or a class is no function.
   */
  | { readonly file: string; readonly line: number }
  /** This process cannot tell, or no longer can, as where another profiler has taken its place. */
  | { readonly service: string; readonly isBlind: true };

/** `Egress` of the core, which describes the fields. A connection that matches a route goes to `to`, with its bytes unchanged. */
export interface EgressSettings {
  readonly ports: readonly number[];
  readonly routes: readonly { readonly host: string; readonly port: number; readonly to: number }[];
  readonly refuses: boolean;
  /** Holds `PassFile` as JSON. */
  readonly passFile?: string | undefined;
  readonly logFile: string;
  readonly trustFile?: string | undefined;
}

/** The unnamed addresses that pass at present, each as `host:port`. All of loopback is `localhost`. */
export type PassFile = 'all' | readonly string[];

/**
 * A line of JSON in `logFile`. A process with an adapter writes its pid once, and an unnamed address before it refuses or dials that.
 * `isNative`: the address passes now, and native code keeps the connection, so the adapter cannot refuse its later calls.
 */
export type EgressLine =
  | { readonly pid: number }
  | { readonly host: string; readonly port?: number; readonly isNative?: true };

/** There the processes of one command share their ports. The tool removes it afterwards. */
export const claimsFolderOf = ({ stacksFile, egress }: Settings): string => `${egress?.logFile ?? stacksFile}.claims`;

export interface TestSettings {
  /** Of the tool. Every port of this contract is on 127.0.0.1. */
  readonly port: number;
  readonly token: string;
  /** Calendar time. Without a sandbox, the work that cases have left in memory may not change an older file. */
  readonly startedAtMs: number;
  /** The files are a private copy, so cases may change any. Otherwise they may only change those that their process has made. */
  readonly isSandboxed?: boolean | undefined;
  /** Each has proved to be the run's own. A connection goes to the store whose port it names, or else to the first of its protocol. */
  readonly stores: readonly OwnStore[];
  /** The ports of the run's other services, which cases may call. */
  readonly servicePorts: readonly number[];
  /** The names of the tests to run, or of their files, classes or groups. Empty: all. */
  readonly only: readonly string[];
  /** The last parts of the names under `entries`. Such a function is offered from any code of the tests, and others only from a test's body. */
  readonly namedFunctions: readonly string[];
  /** `TEST_CODE`, as text. */
  readonly testCode: string;
  /** `QUEUES`, for Python. */
  readonly queues: Readonly<Record<string, object>>;
  /** Holds `Chosen` as JSON, which then takes the place of `only`. A variable would be too small for it. */
  readonly chosenFile?: string | undefined;
  /** No test pauses, and all calls of the tests pass the proxies. */
  readonly isObserving?: boolean | undefined;
  /** The stores begin as they were at the message `migrated`. */
  readonly isMigrated?: boolean | undefined;
}

/** The tests of a worker, and their files, as `begin` has named them. */
export interface Chosen {
  readonly tests: readonly string[];
  readonly files: readonly string[];
}

export interface OwnStore {
  readonly name: string;
  readonly protocol: StoreProtocol;
  /** Every call of a case has to pass here. The command's variables name this port. */
  readonly proxiedPort: number;
  /** Past all faults, for a worker's test process that serves its cases from forks. */
  readonly directPort: number;
  /** It has all rights and no password. Empty where the store has no login. No store has TLS. */
  readonly user: string;
}

export const HEADERS = {
  /** On every request in either direction. The application never sees these headers. */
  token: 'x-qflow-token',
  /** On a request of a case: the `context` in which it is served. An unknown one stands for that of the pause. */
  context: 'x-qflow-context',
  /** On the response to it: the matched `Route`, as percent-encoded JSON. */
  route: 'x-qflow-route',
  /** On that response too: the application has raised an error after it had sent the response. */
  lateError: 'x-qflow-late-error',
  /** On a request to a fork: the last exception in the project's code is sent as `error`, even if that code catches it. */
  trace: 'x-qflow-trace',
  /** On a request to a pause with `tellsIdle`: it gets 200 where no thread, task or process of the application has work left. */
  idle: 'x-qflow-idle',
  /** On a request to a pause with `hasDjango`: it runs as another active user. 0 is the newest. Where there is none, the user stays. */
  user: 'x-qflow-user',
  /** On the call of a task: the id of its message, which each delivery of that message has. */
  message: 'x-qflow-message',
  /** On that call too, percent-encoded: a job of this name is a retry of the task, and is not told as `replaced`. */
  retryJob: 'x-qflow-retry-job',
  /** On the response to it: its queue would deliver the message again. */
  comesAgain: 'x-qflow-comes-again',
} as const;

/** This `context` lets a pause with `hasDjango` serve a request, although its test has sent none. */
export const WITHOUT_CLIENT = 'none';

/** A POST to this path of a pause with `hasDjango` stores a copy of the user who has logged in last. */
export const ADD_USER_PATH = '/.qflow-chaos/add-user';

/** A POST to this path of `resetPort` gets its 200 once files, mocks and, with forks, all memory are as at the start of the pause. */
export const RESET_PATH = '/.qflow-chaos/reset';

/** A request to this path, followed by the `address` of a `Call`, makes that call in any pause. Its body has the arguments by their names. */
export const CALL_PATH = '/.qflow-chaos/call/';

/** Matches the path of a test, or of a file that only serves tests, from the root of the project. Python reads this pattern too. */
export const TEST_CODE = new RegExp(
  [
    '(?:^|/)(?:tests?|specs?|e2e|__tests__|__mocks__|__fixtures__|testing|test[-_]?(?:utils?|helpers?))(?:/|\\.\\w+$)',
    '(?:^|/)(?:conftest|runtests?|tests?_\\w+|\\w+_tests?|factories|fixtures)\\.py$',
    '(?:^|[/._-])(?:test|spec|e2e|factories|fixtures)\\.[cm]?[jt]sx?$',
  ].join('|'),
);

export interface Route {
  /** With all prefixes, and with `{name}` for each parameter in any framework: `/api/cards/{id}/spend`. */
  readonly template: string;
  readonly params: Readonly<Record<string, string>>;
}

export const CALL_KINDS = ['handler', 'procedure', 'graphql', 'task', 'command', 'function'] as const;

/**
 * An entry that a test calls without HTTP. It travels as a request, whose body shows its arguments. Its context holds the real ones.
 * The last three kinds have no response: they get 200, or else the class of their exception as text. That has 409 where the code
 * of a `function` raises it on purpose, and otherwise 500.
 */
export interface Call {
  readonly kind: (typeof CALL_KINDS)[number];
  readonly name: string;
  /** Its queue delivers it again after a crash of the worker. */
  readonly isRedelivered?: boolean | undefined;
  /** The adapter knows the settings of its queue. So no delivery follows an exception whose response lacks `comesAgain`. */
  readonly hasKnownQueue?: boolean | undefined;
  /** The body of a test calls this function itself, so it may be guessed to be an entry. */
  readonly isOfBody?: boolean | undefined;
  /** Where another test can make this call too: see `CALL_PATH`. */
  readonly address?: string | undefined;
  /** Where the responses of this process have `functions`: the id of this function among those. */
  readonly code?: string | undefined;
}

/** A request that a test is about to send. */
export interface TestRequest {
  /** Outside of `begin` and `end`: the file, class or group whose set-up sends it. */
  readonly group?: string | undefined;
  /** Counts up in one process. It stands for all that the bytes lack, such as the application and a forced login, until the test ends. */
  readonly context: number;
  readonly method: string;
  /** The percent-encoded path with its query. */
  readonly url: string;
  /** Names are in lower case. The tool sets the length. */
  readonly headers: Readonly<Record<string, string>>;
  /** Base64. Absent: a stream, or more than 16 MB. */
  readonly body?: string | undefined;
  /** Where it is known before the request runs. */
  readonly route?: Route | undefined;
  /** The process has opened SQLite or another embedded database, and none of the run's databases. */
  readonly hasOnlySqlite?: boolean | undefined;
  /** Without forks: the test has an open transaction that a pause would commit, and in whose place each request would get a connection. */
  readonly sharesTransaction?: boolean | undefined;
  /** A pause would serve its cases from forks. */
  readonly forks: boolean;
  readonly call?: Call | undefined;
  /** It goes to a server or a handler that the tests may have made themselves, to stand for a provider. */
  readonly mayBeStandIn?: boolean | undefined;
}

/** The response that a test has got. An exception counts as 500. */
export interface TestResponse {
  readonly context: number;
  /** 0: the call has proved to be no entry, as where a handler returns no response. */
  readonly status: number;
  /** The project's functions that have made calls to a store in it, unless an earlier response has told them. */
  readonly functions?: readonly string[] | undefined;
  /** The body, if it is JSON of at most `MOST_RESPONSE_BYTES`. */
  readonly json?: string | undefined;
  readonly route?: Route | undefined;
}

/** In a sandbox, cases may not change a larger file, since each reset would have to write it anew. */
export const MOST_UNDONE_BYTES = 16 * 2 ** 20;

export const MOST_RESPONSE_BYTES = 64 * 1024;

/** The reason why the run cannot go on. The tool has the words. */
export type Stop =
  /** The run has no such store. `address` is a host and a port, or the path of a socket. */
  | { readonly cause: 'missing-store'; readonly protocol: StoreProtocol; readonly address: string }
  /** The run has one, and this connection cannot be led there. */
  | { readonly cause: 'foreign-store'; readonly protocol: StoreProtocol; readonly address: string }
  /** The client insists on something that the run's store lacks. */
  | { readonly cause: 'needs-tls' | 'needs-login'; readonly protocol: StoreProtocol }
  /** Django's SQLite cannot be swapped, since no driver for this store is installed. */
  | { readonly cause: 'missing-driver'; readonly protocol: StoreProtocol }
  /** A hook does not fit the version of its library. `detail` names the missing internal. */
  | { readonly cause: 'misfit'; readonly library: string; readonly version: string; readonly detail: string };

type Nothing = Record<string, never>;

/**
 * An adapter posts each as JSON to `/NAME`, with `pid` added, and waits for the reply. After any status but 200, or without a
 * connection, the run is over: the process undoes its changes to files, ends its forks, and exits.
 */
export interface Messages {
  /** A runner has come as far as the choice of its tests. If none runs afterwards, none has matched its filter. */
  selecting(message: { readonly runner: string }): Nothing;
  /** Python goes on without the adapter, which could not be loaded. */
  unloaded(message: { readonly version: string; readonly error?: string | undefined }): Nothing;
  /** Before the set-up of a test. The name is the same in each run, and has no absolute path. */
  begin(message: { readonly test: string; readonly file: string }): Nothing;
  /** After its clean-up. A failed set-up of a group, or a file that does not load, ends under that name without a `begin`. */
  end(message: {
    readonly test: string;
    readonly outcome: 'passed' | 'failed' | 'skipped';
    /** The project's own message about a failure. */
    readonly error?: string | undefined;
  }): Nothing;
  /** Around a set-up within a test that later tests use too: first with its name, and then without. These pairs may nest. */
  share(message: { readonly fixture?: string | undefined }): Nothing;
  /** While observing: Django has made its test databases, and has closed its connections. The tool may restart the stores. */
  migrated(message: Nothing): Nothing;
  /**
   * Before a connection to an address outside the run, except in a pause.
   * @param target `host:port`, where all of loopback is `localhost`, or the path of a socket
   * @param isOfContainers Testcontainers dials it, or has given it to the tests
   */
  dial(message: { readonly target: string; readonly isOfContainers?: boolean | undefined }): {
    readonly isAllowed: boolean;
  };
  /** While observing: the tests start a program without an adapter, and its arguments have these URLs. */
  program(message: { readonly name: string; readonly urls: readonly string[] }): Nothing;
  /** In a worker without a sandbox: before a test replaces or removes a file, and before a case changes any path. The path is absolute. */
  write(message: { readonly path: string }): Nothing;

  /** Before the first connection with these names, or past the proxy. The tool creates a missing database, and in PostgreSQL a missing role. */
  login(message: {
    readonly store: string;
    readonly user?: string | undefined;
    readonly database?: string | undefined;
  }): Nothing;
  /**
   * Testcontainers has started a container for this store, and the tests expect it to be new. The tool empties the database, or all
   * of Redis or MongoDB. @param dump of PostgreSQL: the statements that make the content with which that container has begun
   */
  container(message: {
    readonly store: string;
    readonly user?: string | undefined;
    readonly database?: string | undefined;
    readonly dump?: string | undefined;
  }): Nothing;
  /** Testcontainers would run these in its container of PostgreSQL, for a snapshot. The first error ends them. */
  statements(message: { readonly store: string; readonly statements: readonly string[] }): { readonly error?: string };
  /** Before a test's transaction is first committed. The mark stands for the committed rows of that store. */
  mark(message: { readonly store: string }): { readonly mark: number };
  /** After that transaction's rollback, and once for each mark. */
  restore(message: { readonly mark: number }): Nothing;

  /** Before each request of any method, unless another is under way. A call with a request inside is no entry. With `pauses`, either `pause` or `decline` follows. */
  request(message: TestRequest): { readonly pauses: boolean };
  /** Once for each `request`, when the test's own request has ended. */
  response(message: TestResponse): Nothing;
  /**
   * Returns after the cases, with the stores as they were. Meanwhile `port` serves concurrent HTTP requests as the test's client
   * would, and answers an exception with 500. With `forks`, a reset kills the fork that serves, also in the middle of a request.
   */
  pause(message: {
    readonly port: number;
    readonly resetPort: number;
    readonly forks: boolean;
    readonly tellsIdle?: boolean | undefined;
    readonly hasDjango?: boolean | undefined;
  }): Nothing;
  /**
   * `transaction`: that of the test cannot be committed. `hidden-transaction`: it hides where that of the application begins.
   * `other-task`: a task in the background keeps one open. `event-loop`: that of the application cannot run in a fork.
   * While observing, it may come at any time before the `response`.
   */
  decline(message: {
    readonly cause: 'transaction' | 'hidden-transaction' | 'other-task' | 'event-loop' | 'no-fork';
  }): Nothing;
  /** For a runner whose server is another process: the time of all pauses so far, with the present one. */
  clock(message: Nothing): { readonly pausedMs: number };

  /** Before the error is thrown. `target` is a host with its port, the name of a program, or a path. */
  refused(message: {
    readonly kind: 'connection' | 'datagram' | 'process' | 'file' | 'sqlite';
    readonly target: string;
    /** Outside of a pause, in a process whose memory may hold the work of cases. */
    readonly isAfterCases?: boolean | undefined;
  }): Nothing;
  /** In a pause, before the response: a request has used something that the tests replace. Each mail and job counts. No name has data. */
  replaced(message: { readonly kind: 'mock' | 'mail' | 'job' | 'cache' | 'limit'; readonly name: string }): Nothing;
  /** In a pause: the stack of an uncaught error, as the runtime prints it. `isFatal`: it would have ended a real server. */
  error(message: { readonly stack: string; readonly summary: string; readonly isFatal: boolean }): Nothing;

  /** The process has opened PGlite, for which `hasOnlySqlite` then stands. */
  pglite(message: Nothing): Nothing;
  /** Django's SQLite has been swapped for this store. */
  swapped(message: { readonly store: string }): Nothing;
  /** Never gets a 200. */
  stop(message: Stop): never;
}
