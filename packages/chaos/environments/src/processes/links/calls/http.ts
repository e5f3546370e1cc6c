import { STATUS_CODES } from 'node:http';
import type { CallRule } from '@qflow/core';
import type { LoggedCall } from './call-log.ts';
import { framer, type Grammar } from './framer.ts';
import { body, type Head, head } from './http-grammar.ts';
import type { Decoder, Session } from './session.ts';

type HttpError = Extract<CallRule, { kind: 'http-error' }>;

interface Exchange {
  readonly call: LoggedCall;
  /** Decided at the first byte, so that the dependency gets all of a request or none of it. */
  readonly error: HttpError | undefined;
  request?: Head;
  isSent?: true;
}

const safeMethods = ['GET', 'HEAD', 'OPTIONS'];

/** HTTP/1 with keep-alive and pipelining. Bodies are streamed, and an upgraded connection is left alone. */
export class Http implements Decoder {
  readonly #session: Session;
  readonly #pending: Exchange[] = [];
  #sending: Exchange | undefined;
  #isTunnel = false;
  /** Pieces of the current read, which go on in one write. */
  readonly #toDependency: Buffer[] = [];
  readonly #toCaller: Buffer[] = [];
  readonly #parseRequests = framer(this.#requests(), (piece) => this.#send(piece));
  readonly #parseResponses = framer(this.#responses(), (piece) => this.#toCaller.push(piece));

  constructor(session: Session) {
    this.#session = session;
  }

  fromCaller(bytes: Buffer): void {
    if (this.#isTunnel) this.#toDependency.push(bytes);
    else this.#parseRequests(bytes);
    if (this.#toDependency.length > 0) this.#session.wire.toDependency(Buffer.concat(this.#toDependency.splice(0)));
    this.#flush();
  }

  fromDependency(bytes: Buffer): void {
    this.#parseResponses(bytes);
    this.#flush();
  }

  #send(piece: Buffer): void {
    // Some clients send an empty line after a body.
    if (this.#sending === undefined && piece[0] !== 13 && piece[0] !== 10) this.#begin();
    if (this.#sending?.error === undefined) this.#toDependency.push(piece);
  }

  #begin(): Exchange {
    this.#sending = { call: this.#session.begin(), error: this.#session.apply('http-error') };
    this.#pending.push(this.#sending);
    return this.#sending;
  }

  *#requests(): Grammar {
    for (;;) {
      const request = yield* head();
      const exchange = this.#sending ?? this.#begin();
      exchange.request = request;
      if (exchange.error && request.expectsContinue && this.#pending[0] === exchange) {
        this.#toCaller.push(Buffer.from('HTTP/1.1 100 Continue\r\n\r\n'));
      }
      const content = yield* body(request.length ?? 0);
      const [method, target = ''] = request.start;
      // Headers are left out, since trace ids and signatures change with each attempt.
      this.#session.log.identify(exchange.call, `${method} ${target.split('?')[0]}`, `${target}\n${content}`);
      exchange.isSent = true;
      this.#sending = undefined;
      this.#injectErrors();
    }
  }

  *#responses(): Grammar {
    for (;;) {
      const { start, length } = yield* head();
      const status = Number(start[1]);
      if (status < 200 && status !== 101) continue;
      const exchange = this.#pending[0];
      const method = exchange?.request?.start[0] ?? '';
      if (exchange === undefined || status === 101 || (method === 'CONNECT' && status < 300)) {
        this.#isTunnel = true;
        return this.#session.endAll('ok');
      }
      if (this.#session.loses(safeMethods.includes(method) ? 'read' : 'write')) return this.#session.wire.reset();

      const hasBody = method !== 'HEAD' && status !== 204 && status !== 304;
      if (hasBody) {
        // A body without a length ends with the connection, so only a reset shows that it was cut off.
        if (length === null)
          return this.#session.apply('http-truncation') ? this.#session.wire.reset() : this.#finish(status);
        yield* body(length, () => this.#truncate());
      }
      this.#finish(status);
      this.#injectErrors();
    }
  }

  #truncate(): void {
    if (this.#session.apply('http-truncation') === undefined) return;
    this.#flush();
    this.#session.wire.end();
  }

  /** Responses keep the order of their requests, so an injected one waits for those before it. */
  #injectErrors(): void {
    for (let next = this.#pending[0]; next?.error && next.request && next.isSent; next = this.#pending[0]) {
      this.#toCaller.push(errorResponse(next.error, next.request));
      this.#finish(next.error.status);
      if (next.request.closes) this.#session.wire.end();
    }
  }

  #finish(status: number): void {
    this.#flush();
    this.#session.end(this.#pending.shift()!.call, outcomeOf(status));
  }

  #flush(): void {
    if (this.#toCaller.length > 0) this.#session.wire.toCaller(Buffer.concat(this.#toCaller.splice(0)));
  }
}

const outcomeOf = (status: number) => (status >= 500 || status === 429 ? 'error' : 'ok');

function errorResponse({ status, retryAfterSeconds }: HttpError, { start, closes }: Head): Buffer {
  const content = JSON.stringify({ error: `HTTP ${status} injected by qflow-chaos` });
  const lines = [
    `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? 'Error'}`,
    'Content-Type: application/json',
    `Content-Length: ${content.length}`,
    ...(retryAfterSeconds === undefined ? [] : [`Retry-After: ${retryAfterSeconds}`]),
    ...(closes ? ['Connection: close'] : []),
  ];
  return Buffer.from(`${lines.join('\r\n')}\r\n\r\n${start[0] === 'HEAD' ? '' : content}`);
}
