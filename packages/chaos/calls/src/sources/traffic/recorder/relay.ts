import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import { type Duplex, pipeline } from 'node:stream';
import { type Forwarded, type HttpRequest, isSafeMethod } from '../../../instruments/http/message.ts';
import { withPlainCookies } from '../../../instruments/http/plain-client.ts';
import { BodyReader, endToEnd, open, responseOf, type Upstream } from '../../../instruments/http/upstream.ts';

const ignore = (): void => undefined;

/** One request on its way to the server, and its response on the way back. */
export class Relay {
  readonly request: HttpRequest;
  readonly #client: ServerResponse;
  readonly #isWhole: boolean;
  #isReleased = false;
  #hangUp: (() => void) | undefined;
  #deliver: (() => void) | undefined;
  #flow: (() => void) | undefined;

  /** @param isWhole false: the client has more than `body` to send */
  constructor(client: ServerResponse, body: Buffer, isWhole: boolean) {
    const { method = 'GET', url = '/', headers: given } = client.req;
    const headers = endToEnd(given);
    if (given['transfer-encoding'] !== undefined)
      Object.assign(headers, isWhole ? { 'content-length': `${body.length}` } : { 'transfer-encoding': 'chunked' });
    this.request = { method, url, headers, body: isWhole ? body : Buffer.alloc(0) };
    this.#client = client;
    this.#isWhole = isWhole;
    if (!isWhole) client.req.unshift(body);
  }

  /** The client gets nothing before `flow` or `release`. */
  forward(upstream: Upstream | undefined): Promise<Forwarded> {
    const client = this.#client;
    return new Promise((resolve) => {
      const fail = (): void => {
        if (this.#deliver === undefined) this.#onRelease(() => client.destroy());
        resolve('broken');
      };
      if (upstream === undefined) return fail();
      const sent = open(upstream, this.request).on('error', fail);
      // A browser that leaves its page does not wait, and the server still writes.
      const hangUp = () => this.#isReleased && sent.destroy();
      client.on('close', hangUp);
      this.#hangUp = hangUp;
      sent.on('response', async (response) => {
        const { method, headers } = this.request;
        const { statusCode = 0 } = response;
        if (this.#isWhole && !isSafeMethod(method) && upstream.origin?.needsRetry(headers, statusCode)) {
          response.on('error', ignore).resume();
          return resolve(this.forward(upstream));
        }
        const reader = new BodyReader(response);
        const write = (bytes: Buffer) => client.write(bytes);
        const begin = (): void => {
          if (client.headersSent || client.destroyed) return;
          if (statusCode < 100) return void client.destroy();
          client.writeHead(statusCode, this.#headersOf(response, upstream)).flushHeaders();
          write(reader.bytes);
          response.on('data', write);
        };
        // A length would show the client the end before `release`.
        if (response.headers['content-length'] === undefined) this.#flow = begin;
        this.#onRelease(() => {
          begin();
          reader.stop();
          response.off('data', write);
          if (response.readableEnded) client.end();
          else pipeline(response, client, ignore);
        });
        if (response.headers['content-type']?.startsWith('text/event-stream')) return resolve('stream');
        const end = await reader.ended;
        if (end !== 'whole') resolve(end === 'broken' ? end : 'stream');
        else resolve(this.#isWhole ? responseOf(response, reader.bytes) : 'too-large');
      });
      if (this.#isWhole) sent.end(this.request.body);
      else pipeline(client.req, sent, ignore);
    });
  }

  /** Whether a response without a length has begun. It may never end. */
  get isOpenEnded(): boolean {
    return this.#flow !== undefined;
  }

  /** Passes such a response on as it comes, except for its end. */
  flow(): void {
    this.#flow?.();
  }

  release(): void {
    this.#isReleased = true;
    if (this.#client.destroyed) this.#hangUp?.();
    else this.#deliver?.();
  }

  #onRelease(deliver: () => void): void {
    this.#deliver = deliver;
    if (this.#isReleased) this.release();
  }

  /** A redirect to the server's own address would lead the client past the recording. */
  #headersOf({ headers }: IncomingMessage, upstream: Upstream): IncomingHttpHeaders {
    const { location = '' } = headers;
    const [, host, path] = /^https?:\/\/([^/?#]+)(.*)$/.exec(location) ?? [];
    const own = this.request.headers.host;
    const server = new URL(upstream.url);
    const isOwn = host !== undefined && [own, server.host, `localhost:${server.port}`].includes(host);
    const passed = endToEnd(isOwn ? { ...headers, location: `http://${own}${path}` } : headers);
    return server.protocol === 'https:' ? withPlainCookies(passed) : passed;
  }
}

/** Joins a client that asks for another protocol, such as WebSocket, to the server. */
export function tunnel(
  upstream: Upstream,
  { method = 'GET', url = '/', headers }: IncomingMessage,
  client: Duplex,
  head: Buffer,
): void {
  const sent = open(upstream, { method, url, headers }).on('error', () => client.destroy());
  const writeHead = ({ statusCode, statusMessage }: IncomingMessage, fields: IncomingHttpHeaders): void => {
    const lines = Object.entries(fields).flatMap(([name, values]) => [values].flat().map((one) => `${name}: ${one}`));
    client.write([`HTTP/1.1 ${statusCode} ${statusMessage}`, ...lines, '', ''].join('\r\n'), 'latin1');
  };
  client.on('error', ignore).on('close', () => sent.destroy());
  sent.on('response', (response) => {
    writeHead(response, { ...endToEnd(response.headers), connection: 'close' });
    pipeline(response, client, ignore);
  });
  sent.on('upgrade', (response, server, first) => {
    writeHead(response, response.headers);
    client.write(first);
    server.write(head);
    pipeline(client, server, ignore);
    pipeline(server, client, ignore);
  });
  sent.end();
}
