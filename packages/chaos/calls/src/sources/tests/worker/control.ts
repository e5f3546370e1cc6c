import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { stripVTControlCharacters } from 'node:util';
import { CALL_KINDS, HEADERS, type Messages, STORE_PROTOCOLS } from '@qflow/adapters';
import * as z from 'zod';

/** A body of 16 MB in Base64, with its headers. */
const MOST_BYTES = 24 * 2 ** 20;

export type Message<Name extends keyof Messages> = Parameters<Messages[Name]>[0];

type Reply<Name extends keyof Messages> =
  ReturnType<Messages[Name]> extends Record<string, never> ? unknown : ReturnType<Messages[Name]>;

export type Handlers = {
  readonly [Name in keyof Messages]: (message: Message<Name>, pid: number) => Reply<Name> | Promise<Reply<Name>>;
};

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
const optional = <Value>(schema: z.ZodType<Value>) => schema.nullish().transform((value) => value ?? undefined);

export const routeSchema = z.object({ template: name, params: texts });

const callSchema = z.object({
  kind: z.enum(CALL_KINDS),
  name,
  isRedelivered: optional(z.boolean()),
  hasKnownQueue: optional(z.boolean()),
  isOfBody: optional(z.boolean()),
  address: optional(name),
  code: optional(name),
});

const schemas: { readonly [Name in keyof Messages]: z.ZodType<Message<Name>> } = {
  selecting: z.object({ runner: name }),
  unloaded: z.object({ version: name, error: optional(firstLine) }),
  begin: z.object({ test: name, file: name }),
  end: z.object({ test: name, outcome: z.enum(['passed', 'failed', 'skipped']), error: optional(firstLine) }),
  share: z.object({ fixture: optional(name) }),
  migrated: z.object({}),
  dial: z.object({ target: name, isOfContainers: optional(z.boolean()) }),
  program: z.object({ name, urls: z.array(z.string()) }),
  write: z.object({ path: name }),
  login: z.object({ store: name, user: optional(name), database: optional(name) }),
  container: z.object({ store: name, user: optional(name), database: optional(name), dump: optional(z.string()) }),
  statements: z.object({ store: name, statements: z.array(z.string()) }),
  mark: z.object({ store: name }),
  restore: z.object({ mark: z.int() }),
  request: z.object({
    group: optional(name),
    context: z.int(),
    method: name,
    url: z.string(),
    headers: texts,
    body: optional(z.string()),
    route: optional(routeSchema),
    hasOnlySqlite: optional(z.boolean()),
    sharesTransaction: optional(z.boolean()),
    forks: z.boolean(),
    call: optional(callSchema),
    mayBeStandIn: optional(z.boolean()),
  }),
  response: z.object({
    context: z.int(),
    status: z.int(),
    functions: optional(z.array(name)),
    json: optional(z.string()),
    route: optional(routeSchema),
  }),
  pause: z.object({
    port,
    resetPort: port,
    forks: z.boolean(),
    tellsIdle: optional(z.boolean()),
    hasDjango: optional(z.boolean()),
  }),
  decline: z.object({ cause: z.enum(['transaction', 'hidden-transaction', 'other-task', 'event-loop', 'no-fork']) }),
  clock: z.object({}),
  refused: z.object({
    kind: z.enum(['connection', 'datagram', 'process', 'file', 'sqlite']),
    target: name,
    isAfterCases: optional(z.boolean()),
  }),
  replaced: z.object({ kind: z.enum(['mock', 'mail', 'job', 'cache', 'limit']), name }),
  error: z.object({ stack: z.string(), summary: firstLine, isFatal: z.boolean() }),
  pglite: z.object({}),
  swapped: z.object({ store: name }),
  stop: z.discriminatedUnion('cause', [
    z.object({ cause: z.enum(['missing-store', 'foreign-store']), protocol, address: name }),
    z.object({ cause: z.enum(['needs-tls', 'needs-login', 'missing-driver']), protocol }),
    z.object({ cause: z.literal('misfit'), library: name, version: name, detail: name }),
  ]),
};

interface Listener {
  onMessage(kind: keyof Messages): void;
  /** The adapter gets a 500 for it, and ends its process. */
  onError(thrown: unknown): void;
}

/** Serves the messages of the adapters, on loopback. */
export async function openControl(handlers: Handlers, listener: Listener) {
  const token = randomBytes(16).toString('hex');

  async function replyTo<Name extends keyof Messages>(kind: Name, body: unknown) {
    const { data, error } = schemas[kind].safeParse(body);
    if (error) throw new TypeError(`an adapter sent a wrong "${kind}" at ${error.issues[0]!.path.join('.')}`);
    listener.onMessage(kind);
    return handlers[kind](data, Number(Object(body).pid));
  }

  const isOfAdapter = ({ url = '', headers }: IncomingMessage): boolean =>
    headers[HEADERS.token] === token &&
    Object.hasOwn(schemas, url.slice(1)) &&
    Number(headers['content-length']) <= MOST_BYTES;

  const server = createServer({ keepAliveTimeout: 0 }, async (request, response) => {
    // A fork may be killed in the middle of its message.
    const body = isOfAdapter(request) ? await json(request).catch(() => undefined) : undefined;
    if (body === undefined) return void response.writeHead(400, { connection: 'close' }).end();
    const reply = await replyTo(request.url!.slice(1) as keyof Messages, body).catch((thrown) => {
      response.statusCode = 500;
      listener.onError(thrown);
    });
    response.end(JSON.stringify(reply ?? {}));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { token, port: (server.address() as AddressInfo).port, close: () => server.close().closeAllConnections() };
}
