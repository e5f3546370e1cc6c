import { STATUS_CODES } from 'node:http';
import type { CallRule } from '@qflow/core';
import { clipped, framer, type Grammar } from '../wire/framer.ts';
import type { Decoder, OpenCall, Session } from '../wire/session.ts';
import { body, type Head, head } from './grammar.ts';
import { describeRequest, resultOf, safeMethods, textOf } from './trace.ts';

type HttpError = Extract<CallRule, { kind: 'http-error' }>;

interface Exchange {
  readonly call: OpenCall;
  /** Decided before the first byte goes on, so that the dependency gets all of a request or none of it. */
  error: HttpError | undefined;
  request?: Head;
  isSent?: true;
}

/** HTTP/1 with keep-alive and pipelining. Bodies are streamed, and an upgraded connection is left alone. */
export class Http implements Decoder {
  readonly #session: Session;
  readonly #pending: Exchange[] = [];
  #sending: Exchange | undefined;
  #isTunnel = false;
  /** Pieces of the current read, which go on in one write. */
  readonly #toDependency: Buffer[] = [];
  readonly #toCaller: Buffer[] = [];
  /** The start of a body that ends with the connection. */
  #lastBody: string | undefined;
  readonly #parseRequests = framer(this.#requests(), {
    onPiece: (piece) => this.#send(piece),
    onEnd: () => this.#session.tap?.stop(),
  });
  readonly #parseResponses = framer(this.#responses(), {
    onPiece: (piece) => this.#reply(piece),
    onEnd: () => this.#session.tap?.stop(),
  });

  constructor(session: Session) {
    this.#session = session;
  }

  fromCaller(bytes: Buffer): void {
    if (this.#isTunnel) this.#toDependency.push(bytes);
    else this.#parseRequests(bytes);
    this.#session.tap?.sendRequests();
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
    if (this.#sending?.error !== undefined) return;
    const { tap } = this.#session;
    if (tap) tap.requests.add(piece);
    else this.#toDependency.push(piece);
    // Only a head waits for the decision of a trap.
    if (this.#sending === undefined || this.#sending.request) tap?.requests.pass();
  }

  #reply(piece: Buffer): void {
    if (this.#lastBody !== undefined) this.#lastBody = clipped(this.#lastBody + piece.toString('latin1'));
    if (this.#session.tap) this.#session.tap.responses.add(piece);
    else this.#toCaller.push(piece);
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
      this.#session.describe(exchange.call, () => describeRequest(request), { fail: () => Buffer.alloc(0) });
      const { trace } = exchange.call;
      if (trace?.fails) exchange.error = { kind: 'http-error', status: 503 };
      if (exchange.error && request.expectsContinue && this.#pending[0] === exchange) {
        this.#reply(Buffer.from('HTTP/1.1 100 Continue\r\n\r\n'));
        this.#session.tap?.responses.pass();
      }
      const content = yield* body(request.length ?? 0);
      if (trace?.call.http)
        trace.call = { ...trace.call, http: { ...trace.call.http, request: textOf(content, request) } };
      const [method, target = ''] = request.start;
      // Headers are left out, since trace ids and signatures change with each attempt.
      this.#session.identify(exchange.call, `${method} ${target.split('?')[0]}`, `${target}\n${content}`);
      exchange.isSent = true;
      this.#sending = undefined;
      this.#injectErrors();
    }
  }

  *#responses(): Grammar {
    for (;;) {
      const response = yield* head();
      const { start, length } = response;
      const status = Number(start[1]);
      if (status === 100) this.#session.tap?.responses.pass();
      if (status < 200 && status !== 101) continue;
      const exchange = this.#pending[0];
      const method = exchange?.request?.start[0] ?? '';
      if (exchange === undefined || status === 101 || (method === 'CONNECT' && status < 300)) {
        this.#isTunnel = true;
        this.#endTrace(exchange, status);
        return this.#session.endAll('ok');
      }
      if (this.#session.loses(safeMethods.includes(method) ? 'read' : 'write')) return this.#session.wire.reset();

      const hasBody = method !== 'HEAD' && status !== 204 && status !== 304;
      if (hasBody && length === null) return yield* this.#untilClosed(exchange, status, response);
      const content = yield* body(hasBody ? length! : 0, () => this.#truncate());
      this.#endTrace(exchange, status, () => textOf(content, response));
      this.#finish(status);
      this.#injectErrors();
    }
  }

  /** A body without a length ends with the connection, so only a reset shows that it was cut off. */
  *#untilClosed(exchange: Exchange, status: number, response: Head): Grammar {
    if (this.#session.apply('http-truncation')) return this.#session.wire.reset();
    this.#finish(status);
    if (this.#session.tap === undefined) return;
    this.#lastBody = '';
    this.#session.tap.onDependencyEnd = () => this.#endTrace(exchange, status, () => textOf(this.#lastBody!, response));
    yield Number.POSITIVE_INFINITY;
  }

  #endTrace(exchange: Exchange | undefined, status: number, text = () => ''): void {
    if (exchange) this.#session.settle(exchange.call, (traced) => resultOf(traced, status, text()));
  }

  #truncate(): void {
    if (this.#session.apply('http-truncation') === undefined) return;
    this.#flush();
    this.#session.wire.end();
  }

  /** Responses keep the order of their requests, so an injected one waits for those before it. */
  #injectErrors(): void {
    for (let next = this.#pending[0]; next?.error && next.request && next.isSent; next = this.#pending[0]) {
      this.#reply(errorResponse(next.error, next.request));
      this.#endTrace(next, next.error.status);
      this.#finish(next.error.status);
      if (next.request.closes) this.#session.wire.end();
    }
  }

  #finish(status: number): void {
    this.#flush();
    this.#session.end(this.#pending.shift()!.call, outcomeOf(status));
  }

  #flush(): void {
    const bytes = this.#session.tap?.takeResponses() ?? Buffer.concat(this.#toCaller.splice(0));
    if (bytes.length > 0) this.#session.wire.toCaller(bytes);
  }
}

export function* whileStarting(reply: (bytes: Buffer) => void): Grammar {
  const request = yield* head();
  if (!request.expectsContinue) yield* body(request.length ?? 0);
  reply(errorResponse({ kind: 'http-error', status: 503 }, { ...request, closes: true }));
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
