import { type ClientRequest, type IncomingHttpHeaders, type IncomingMessage, request } from 'node:http';
import { request as secureRequest } from 'node:https';
import { type Application, decompressed } from '@qflow/systems';
import type { HttpRequest, HttpResponse } from './message.ts';
import type { ExpectedOrigin } from './plain-client.ts';

/** Of one request or response. */
export const MOST_BODY_BYTES = 16 * 2 ** 20;
/** Browsers send more cookies than the default of Node.js allows. */
export const MOST_HEADER_BYTES = 256 * 2 ** 10;

/** One server of the application. */
export interface Upstream extends Pick<Application, 'tls'> {
  readonly url: string;
  /** Only under TLS. */
  readonly origin?: ExpectedOrigin | undefined;
}

const hopByHop = [
  'connection',
  'keep-alive',
  'proxy-connection',
  'transfer-encoding',
  'te',
  'trailer',
  'upgrade',
  'http2-settings',
  'expect',
];

export const endToEnd = (headers: IncomingHttpHeaders): IncomingHttpHeaders =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => !hopByHop.includes(name)));

/** Goes to that server, whatever host the request names. Each request has a connection of its own, which no earlier fault has broken. */
export function open(
  { url, tls, origin }: Upstream,
  { method, url: path, headers }: Omit<HttpRequest, 'body'>,
): ClientRequest {
  const options = { method, path, headers, agent: false, maxHeaderSize: MOST_HEADER_BYTES };
  if (!url.startsWith('https:')) return request(url, options);
  return secureRequest(url, { ...options, ...tls, headers: origin?.headersFor(headers) ?? headers });
}

/** Keeps a body in memory, until it ends or the rest is left to the stream. */
export class BodyReader {
  /** `partial`: the stream is paused, at the bound or by `stop`. */
  readonly ended: Promise<'whole' | 'partial' | 'broken'>;
  stop!: () => void;
  readonly #chunks: Buffer[] = [];

  constructor(stream: IncomingMessage) {
    let length = 0;
    const keep = (chunk: Buffer): void => {
      this.#chunks.push(chunk);
      length += chunk.length;
      if (length > MOST_BODY_BYTES) this.stop();
    };
    this.ended = new Promise((resolve) => {
      this.stop = () => {
        stream.off('data', keep).pause();
        resolve('partial');
      };
      stream
        .on('data', keep)
        .on('end', () => resolve('whole'))
        .on('error', () => resolve('broken'));
    });
  }

  get bytes(): Buffer {
    return Buffer.concat(this.#chunks);
  }
}

export function responseOf({ statusCode: status = 0, headers }: IncomingMessage, bytes: Buffer): HttpResponse {
  const codings = headers['content-encoding']?.toLowerCase().split(/\s*,\s*/) ?? [];
  try {
    return { status, headers, body: codings.reduceRight(decompressed, bytes) };
  } catch {
    // The status of a clipped or damaged body still counts.
    return { status, headers, body: Buffer.alloc(0) };
  }
}

export function send(
  upstream: Upstream,
  request: HttpRequest,
  withinMs: number,
  signal: AbortSignal,
): Promise<HttpResponse | 'timeout' | 'broken'> {
  const sent = open(upstream, request);
  const abort = () => sent.destroy();
  let timer: NodeJS.Timeout;
  return new Promise<HttpResponse | 'timeout' | 'broken'>((resolve) => {
    timer = setTimeout(resolve, withinMs, 'timeout');
    signal.addEventListener('abort', abort);
    sent.on('error', () => resolve('broken'));
    sent.on('response', async (response) => {
      const reader = new BodyReader(response);
      resolve((await reader.ended) === 'broken' ? 'broken' : responseOf(response, reader.bytes));
    });
    sent.end(request.body);
  }).finally(() => {
    clearTimeout(timer);
    signal.removeEventListener('abort', abort);
    abort();
  });
}
