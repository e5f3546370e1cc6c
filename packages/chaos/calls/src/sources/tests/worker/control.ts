import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { HEADERS, type Message, type MessageName, messageSchemas, type Reply } from '@qflow/adapters';

/** A body of 16 MB in Base64, with its headers. */
const MOST_BYTES = 24 * 2 ** 20;

export type Handlers = {
  readonly [Name in MessageName]: (message: Message<Name>, pid: number) => Reply<Name> | Promise<Reply<Name>>;
};

interface Listener {
  onMessage(kind: MessageName): void;
  /** The adapter gets a 500 for it, and ends its process. */
  onError(thrown: unknown): void;
}

/** Serves the messages of the adapters, on loopback. */
export async function openControl(handlers: Handlers, listener: Listener) {
  const token = randomBytes(16).toString('hex');

  async function replyTo<Name extends MessageName>(kind: Name, body: unknown) {
    const { data, error } = messageSchemas[kind].safeParse(body);
    if (error) throw new TypeError(`an adapter sent a wrong "${kind}" at ${error.issues[0]!.path.join('.')}`);
    listener.onMessage(kind);
    return handlers[kind](data as Message<Name>, Number(Object(body).pid));
  }

  const isOfAdapter = ({ url = '', headers }: IncomingMessage): boolean =>
    headers[HEADERS.token] === token &&
    Object.hasOwn(messageSchemas, url.slice(1)) &&
    Number(headers['content-length']) <= MOST_BYTES;

  const server = createServer({ keepAliveTimeout: 0 }, async (request, response) => {
    // A fork may be killed in the middle of its message.
    const body = isOfAdapter(request) ? await json(request).catch(() => undefined) : undefined;
    if (body === undefined) return void response.writeHead(400, { connection: 'close' }).end();
    const reply = await replyTo(request.url!.slice(1) as MessageName, body).catch((thrown) => {
      response.statusCode = 500;
      listener.onError(thrown);
    });
    response.end(JSON.stringify(reply ?? {}));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { token, port: (server.address() as AddressInfo).port, close: () => server.close().closeAllConnections() };
}
