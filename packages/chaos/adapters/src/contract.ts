// The contract between the tool and its adapters, which run inside the user's processes. Both ship together, so it has no versions.
// This file has what the tool gives to an adapter, and `messages.ts` what an adapter sends.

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
  readonly sockets?: { readonly listening: readonly string[]; readonly beforeMs: number } | undefined;
  readonly logFile: string;
  readonly trustFile?: string | undefined;
}

/** The unnamed addresses that pass at present, each as `host:port` or as the real path of a socket. All of loopback is `localhost`. */
export type PassFile = 'all' | readonly string[];

/**
 * A line of JSON in `logFile`. A process with an adapter writes its pid once, and an unnamed address before it refuses or dials that.
 * The `host` of a Unix socket is its real path.
 * `isNative`: the address passes now, and native code keeps the connection, so the adapter cannot refuse its later calls.
 */
export type EgressLine =
  { readonly pid: number } | { readonly host: string; readonly port?: number; readonly isNative?: true };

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
  /** A runner that can do so sends `next` after its tests. If it was observing, that ends with the first further test. */
  readonly goesOn?: boolean | undefined;
  /** The stores begin as they were at the message `migrated`. */
  readonly isMigrated?: boolean | undefined;
}

/** The tests of a worker, and their files, as `begin` has named them. */
export interface Chosen {
  readonly tests: readonly string[];
  /** With `goesOn`: the reply to `next` may name these too. */
  readonly later?: readonly string[];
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
  /**
   * On a response of a pause with `tellsIdle`: no thread, task or process of the application has work left.
   * A request with this header only asks for that, and gets 200 where it holds.
   */
  idle: 'x-qflow-idle',
  /** On a request to a pause with `hasDjango`: it runs as another active user. 0 is the newest. Where there is none, the user stays. */
  user: 'x-qflow-user',
  /** On the call of a task: the id of its message, which each delivery of that message has. */
  message: 'x-qflow-message',
  /** On that call too, percent-encoded: a job of this name is a retry of the task, and is not told as `replaced`. */
  retryJob: 'x-qflow-retry-job',
  /** On the response to it: its queue would deliver the message again. */
  comesAgain: 'x-qflow-comes-again',
  /** On a request that has told of a `replica-read`: its replicas keep the state from before it, until it waits for them. */
  lag: 'x-qflow-lag',
} as const;

/** This `context` lets a pause with `hasDjango` serve a request, although its test has sent none. */
export const WITHOUT_CLIENT = 'none';

/** A POST to this path of a pause with `hasDjango` stores a copy of the user who has logged in last. */
export const ADD_USER_PATH = '/.qflow-chaos/add-user';

/** A POST to this path of `resetPort` gets its 200 once files, mocks and, with forks, all memory are as at the start of the pause. */
export const RESET_PATH = '/.qflow-chaos/reset';

/** A request to this path, followed by the `address` of a `Call`, makes that call in any pause. Its body has the arguments by their names. */
export const CALL_PATH = '/.qflow-chaos/call/';

/** A POST to this path, followed by the name of a `traced` job, delivers that job. It gets 404 where the fork has none that it can run. */
export const JOB_PATH = '/.qflow-chaos/job/';

/** Matches the path of a test, or of a file that only serves tests, from the root of the project. Python reads this pattern too. */
export const TEST_CODE = new RegExp(
  [
    '(?:^|/)(?:tests?|specs?|e2e|__tests__|__mocks__|__fixtures__|testing|test[-_]?(?:utils?|helpers?))(?:/|\\.\\w+$)',
    '(?:^|/)(?:conftest|runtests?|tests?_\\w+|\\w+_tests?|factories|fixtures)\\.py$',
    '(?:^|[/._-])(?:test|spec|e2e|factories|fixtures)\\.[cm]?[jt]sx?$',
  ].join('|'),
);

/** In a sandbox, cases may not change a larger file, since each reset would have to write it anew. */
export const MOST_UNDONE_BYTES = 16 * 2 ** 20;

export const MOST_RESPONSE_BYTES = 64 * 1024;
