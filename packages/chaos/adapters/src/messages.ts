// The messages that an adapter sends to the tool. It posts each as JSON to `/NAME`, with `pid` added, and waits for the reply. After any
// status but 200, or without a connection, the run is over: the process undoes its changes to files, ends its forks, and exits.
// The tool validates them with these schemas, and the adapter for Node.js imports only their types.
import { stripVTControlCharacters } from 'node:util';
import * as z from 'zod';
import { STORE_PROTOCOLS } from './contract.ts';

/** Names come from the user's code, and end up in a terminal. */
const name = z.string().transform((text) => text.slice(0, 2_000).replace(/\p{Cc}/gu, ' '));
/** Runners colour their errors, and go on with a difference or a stack. */
const firstLine = z.string().transform((text) => {
  const [line = ''] = stripVTControlCharacters(text.slice(0, 2_000)).trim().split('\n');
  return line.slice(0, 300).replace(/\p{Cc}/gu, ' ');
});
const texts = z.record(z.string(), z.string());
const port = z.int().min(1).max(65_535);
const protocol = z.enum(STORE_PROTOCOLS);
/** Python sends None. */
const optional = <Schema extends z.ZodType>(schema: Schema) =>
  z.preprocess((value) => value ?? undefined, schema.optional()).optional();
const flag = optional(z.boolean());

export const routeSchema = z.object({
  /** With all prefixes, and with `{name}` for each parameter in any framework: `/api/cards/{id}/spend`. */
  template: name,
  params: texts,
});

/**
 * An entry that a test calls without HTTP. It travels as a request, whose body shows its arguments. Its context holds the real ones.
 * The last three kinds have no response: they get 200, or else the class of their exception as text. That has 409 where the code
 * of a `function` raises it on purpose, and otherwise 500.
 */
const callSchema = z.object({
  kind: z.enum(['handler', 'procedure', 'graphql', 'task', 'command', 'function']),
  name,
  /** Its queue delivers it again after a crash of the worker. */
  isRedelivered: flag,
  /** The adapter knows the settings of its queue. So no delivery follows an exception whose response lacks `comesAgain`. */
  hasKnownQueue: flag,
  /** The body of a test calls this function itself, so it may be guessed to be an entry. */
  isOfBody: flag,
  /** The code declares this function an entry, as `"use server"` does. */
  isDeclared: flag,
  /** Where another test can make this call too: see `CALL_PATH`. */
  address: optional(name),
  /** Where the responses of this process have `functions`: the id of this function among those. */
  code: optional(name),
});

export const messageSchemas = {
  /** A runner has come as far as the choice of its tests. If none runs afterwards, none has matched its filter. */
  selecting: z.object({ runner: name }),
  /** Python goes on without the adapter, which could not be loaded. */
  unloaded: z.object({ version: name, error: optional(firstLine) }),
  /** Before the set-up of a test. The name is the same in each run, and has no absolute path. */
  begin: z.object({ test: name, file: name }),
  /**
   * After its clean-up. A failed set-up of a group, or a file that does not load, ends under that name without a `begin`.
   * `error` is the project's own message about a failure.
   */
  end: z.object({ test: name, outcome: z.enum(['passed', 'failed', 'skipped']), error: optional(firstLine) }),
  /** With `goesOn`: all chosen tests have run, and the shared set-ups are still there. The reply may take any time. */
  next: z.object({}),
  /** Around a set-up within a test that later tests use too: first with its name, and then without. These pairs may nest. */
  share: z.object({ fixture: optional(name) }),
  /** While observing: Django has made its test databases, and has closed its connections. The tool may restart the stores. */
  migrated: z.object({}),
  /** Before a connection to an address outside the run, except in a pause. */
  dial: z.object({
    /** `host:port`, where all of loopback is `localhost`, or the path of a socket. */
    target: name,
    /** Testcontainers dials it, or has given it to the tests. */
    isOfContainers: flag,
  }),
  /** While observing: the tests start a program without an adapter, and its arguments have these URLs. */
  program: z.object({ name, urls: z.array(z.string()).readonly() }),
  /** In a worker without a sandbox: before a test replaces or removes a file, and before a case changes any path. The path is absolute. */
  write: z.object({ path: name }),
  /** In a worker without a sandbox, except in a pause: before its process changes an existing path that it has not made. */
  change: z.object({ path: name, how: z.enum(['append', 'replace', 'remove']) }),

  /** Before the first connection with these names, or past the proxy. The tool creates a missing database, and in PostgreSQL a missing role. */
  login: z.object({ store: name, user: optional(name), database: optional(name) }),
  /**
   * Testcontainers has started a container for this store, and the tests expect it to be new. The tool empties the database, or all
   * of Redis or MongoDB. `dump`, of PostgreSQL: the statements that make the content with which that container has begun.
   */
  container: z.object({ store: name, user: optional(name), database: optional(name), dump: optional(z.string()) }),
  /** Testcontainers would run these in its container of PostgreSQL, for a snapshot. The first error ends them. */
  statements: z.object({ store: name, statements: z.array(z.string()).readonly() }),
  /** Before a test's transaction is first committed. The mark stands for the committed rows of that store. */
  mark: z.object({ store: name }),
  /** After that transaction's rollback, and once for each mark. */
  restore: z.object({ mark: z.int() }),

  /** Before each request of any method, unless another is under way. A call with a request inside is no entry. */
  request: z.object({
    /** Outside of `begin` and `end`: the file, class or group whose set-up sends it. */
    group: optional(name),
    /** Counts up in one process. It stands for all that the bytes lack, such as the application and a forced login, until the test ends. */
    context: z.int(),
    method: name,
    /** The percent-encoded path with its query. */
    url: z.string(),
    /** Names are in lower case. The tool sets the length. */
    headers: texts,
    /** Base64. Absent: a stream, or more than 16 MB. */
    body: optional(z.string()),
    /** Where it is known before the request runs. */
    route: optional(routeSchema),
    /** The process has opened SQLite or another embedded database, and none of the run's databases. */
    hasOnlySqlite: flag,
    /** Without forks: the test has an open transaction that a pause would commit, and in whose place each request would get a connection. */
    sharesTransaction: flag,
    /** A pause would serve its cases from forks. */
    forks: z.boolean(),
    call: optional(callSchema),
    /** It goes to a server or a handler that the tests may have made themselves, to stand for a provider. */
    mayBeStandIn: flag,
  }),
  /** Once for each `request`, when the test's own request has ended. An exception counts as 500. */
  response: z.object({
    context: z.int(),
    /** 0: the call has proved to be no entry, as where a handler returns no response. */
    status: z.int(),
    /** The project's functions that have made calls to a store in it, unless an earlier response has told them. */
    functions: optional(z.array(name).readonly()),
    /** The body, if it is JSON of at most `MOST_RESPONSE_BYTES`. */
    json: optional(z.string()),
    route: optional(routeSchema),
  }),
  /**
   * Returns after the cases, with the stores as they were. Meanwhile `port` serves concurrent HTTP requests as the test's client
   * would, and answers an exception with 500. With `forks`, a reset kills the fork that serves, also in the middle of a request.
   * `secondPort` serves as `port` does, from another fork, which starts at its first request and ends at the reset.
   */
  pause: z.object({
    port,
    resetPort: port,
    secondPort: optional(port),
    forks: z.boolean(),
    tellsIdle: flag,
    hasDjango: flag,
  }),
  /**
   * `transaction`: that of the test cannot be committed. `hidden-transaction`: it hides where that of the application begins.
   * `other-task`: a task in the background keeps one open. `event-loop`: that of the application cannot run in a fork.
   * While observing, it may come at any time before the `response`.
   */
  decline: z.object({ cause: z.enum(['transaction', 'hidden-transaction', 'other-task', 'event-loop', 'no-fork']) }),
  /** For a runner whose server is another process. */
  clock: z.object({}),

  /** Before the error is thrown. `target` is a host with its port, the name of a program, or a path. */
  refused: z.object({
    kind: z.enum(['connection', 'datagram', 'process', 'file', 'sqlite']),
    target: name,
    /** Outside of a pause, in a process whose memory may hold the work of cases. */
    isAfterCases: flag,
  }),
  /** In a pause, before the response: a request has used something that the tests replace. Each mail and job counts. No name has data. */
  replaced: z.object({ kind: z.enum(['mock', 'mail', 'job', 'cache', 'limit']), name }),
  /** In a fork, between two calls of a request: an event that no proxy can see. */
  traced: z.discriminatedUnion('kind', [
    // The first job of this name has been queued, and a worker may take it at once. The innermost frame comes first.
    z.object({
      kind: z.literal('job'),
      name,
      frames: z.array(z.object({ function: name, file: z.string(), line: z.int() })).readonly(),
    }),
    // The request has written, and its next statement goes to a replica.
    z.object({ kind: z.literal('replica-read') }),
  ]),
  /** In a pause: the stack of an uncaught error, as the runtime prints it. `isFatal`: it would have ended a real server. */
  error: z.object({ stack: z.string(), summary: firstLine, isFatal: z.boolean() }),

  /** The process has opened PGlite, for which `hasOnlySqlite` then stands. */
  pglite: z.object({}),
  /** Django's SQLite has been swapped for this store. */
  swapped: z.object({ store: name }),
  /** The reason why the run cannot go on. The tool has the words. */
  stop: z.discriminatedUnion('cause', [
    // The run has no such store, or this connection cannot be led there. `address` is a host and a port, or the path of a socket.
    z.object({ cause: z.enum(['missing-store', 'foreign-store']), protocol, address: name }),
    // The client insists on something that the run's store lacks, or no driver is installed for the swap of Django's SQLite.
    z.object({ cause: z.enum(['needs-tls', 'needs-login', 'missing-driver']), protocol }),
    // A hook does not fit the version of its library. `detail` names the missing internal.
    z.object({ cause: z.literal('misfit'), library: name, version: name, detail: name }),
  ]),
};

/** Every other message gets an empty object. */
interface Replies {
  dial: { readonly isAllowed: boolean };
  /** `isDropped`: the appended bytes must not reach the file. */
  change: { readonly isDropped: boolean };
  statements: { readonly error?: string };
  mark: { readonly mark: number };
  /** The runner sends `next` again after these. None: it ends. */
  next: { readonly tests: readonly string[] };
  /** With `pauses`, either `pause` or `decline` follows. */
  request: { readonly pauses: boolean };
  /** The time of all pauses so far, with the present one. */
  clock: { readonly pausedMs: number };
  /** It never gets a 200. */
  stop: never;
}

export type MessageName = keyof typeof messageSchemas;
export type Message<Name extends MessageName> = z.output<(typeof messageSchemas)[Name]>;
export type Reply<Name extends MessageName> = Name extends keyof Replies ? Replies[Name] : unknown;
export type Route = z.output<typeof routeSchema>;
export type Call = z.output<typeof callSchema>;
