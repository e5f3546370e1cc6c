import { Agent, type IncomingHttpHeaders, type IncomingMessage, request } from 'node:http';
import { Agent as SecureAgent, request as secureRequest } from 'node:https';
import { brotliDecompressSync, inflateRawSync, unzipSync, zstdDecompressSync } from 'node:zlib';
import { type Cause, errorAndCauseOf } from '@qflow/core';
import type { PlainRequest } from './request-template.ts';
import { type Tls, tlsAdvice } from './tls.ts';

/** What came of one request, which was sent at most once. */
export type Exchange =
  | {
      readonly came: 'answer';
      readonly status: number;
      readonly reason: string;
      readonly text: string;
      /** Where it sends whoever asked. */
      readonly location?: string;
      readonly cookies?: readonly string[] | undefined;
      readonly headers?: Readonly<IncomingHttpHeaders>;
    }
  /** Nobody took the connection: the request surely did nothing. */
  | { readonly came: 'refusal'; readonly why: string; readonly cause: Cause }
  /** It may have arrived, and may still be carried out. */
  | { readonly came: 'silence'; readonly why: string; readonly cause: Cause };

export type Answer = Extract<Exchange, { readonly came: 'answer' }>;

/** An answer longer than this is none that a value stands in alone. */
const MOST_BYTES = 8 * 1024 * 1024;

/** The connections of one client, kept alive between its requests. */
export class ConnectionPool {
  readonly plain = new Agent({ keepAlive: true });
  readonly secure = new SecureAgent({ keepAlive: true });

  close(): void {
    this.plain.destroy();
    this.secure.destroy();
  }
}

export interface ExchangeOptions {
  readonly headers?: Readonly<Record<string, string>>;
  readonly tls?: Tls | undefined;
  readonly pool?: ConnectionPool;
  /** The last byte of the body waits for this. */
  readonly hold?: (() => Promise<void>) | undefined;
}

/** Sends a request to the system at a base address, once, whatever becomes of it. Never rejects. */
export function exchange(
  endpoint: string,
  { method, path, body }: PlainRequest,
  withinMs: number,
  { headers: own = {}, tls, pool, hold }: ExchangeOptions = {},
): Promise<Exchange> {
  const url = `${endpoint.replace(/\/$/, '')}${path}`;
  const length =
    body === undefined ? {} : { 'content-type': body.type, 'content-length': Buffer.byteLength(body.text) };
  return new Promise((resolve) => {
    const options = { method, headers: { 'accept-encoding': 'identity', ...length, ...own } };
    const asked = /^https:/i.test(url)
      ? secureRequest(url, { ...options, ...tls, agent: pool?.secure })
      : request(url, { ...options, agent: pool?.plain });
    const limit = setTimeout(() => {
      resolve({ came: 'silence', why: `no answer within ${Math.round(withinMs)} ms`, cause: 'timeout' });
      asked.destroy();
    }, withinMs);
    const over = (came: Exchange): void => {
      clearTimeout(limit);
      resolve(came);
    };
    asked.on('error', (error: NodeJS.ErrnoException) => {
      const code = error.code ?? error.message;
      const advice = tlsAdvice(code);
      const { cause } = errorAndCauseOf(error);
      over({
        came: cause === 'refused' ? 'refusal' : 'silence',
        cause,
        why: advice === undefined ? code : `${code} (${advice})`,
      });
    });
    asked.on('response', (response) => {
      textOf(response).then(
        (text) => {
          const { statusCode: status = 0, statusMessage: reason = '', headers } = response;
          const { location } = headers;
          over({
            came: 'answer',
            status,
            reason,
            text,
            headers,
            cookies: headers['set-cookie'],
            ...(location === undefined ? {} : { location }),
          });
        },
        (error: Error) =>
          over({ came: 'silence', why: `its answer broke off: ${error.message}`, cause: errorAndCauseOf(error).cause }),
      );
    });
    if (hold === undefined || body === undefined) return void asked.end(body?.text);
    const bytes = Buffer.from(body.text);
    asked.write(bytes.subarray(0, -1));
    hold().then(
      () => asked.end(bytes.subarray(-1)),
      (error) => asked.destroy(error),
    );
  });
}

async function textOf(response: IncomingMessage): Promise<string> {
  const parts: Buffer[] = [];
  let bytes = 0;
  for await (const part of response) {
    parts.push(part);
    bytes += part.length;
    if (bytes > MOST_BYTES) throw new Error('it is too long');
  }
  if (bytes === 0) return '';
  const codings = response.headers['content-encoding']?.toLowerCase().split(/\s*,\s*/) ?? [];
  // TextDecoder drops a byte order mark, which JSON.parse would refuse.
  return new TextDecoder().decode(codings.reduceRight(decompressed, Buffer.concat(parts)));
}

/** Requests ask for no compression, but some servers compress regardless. */
export function decompressed(body: Buffer, coding: string): Buffer {
  const bound = { maxOutputLength: MOST_BYTES };
  if (coding === 'br') return brotliDecompressSync(body, bound);
  if (coding === 'zstd') return zstdDecompressSync(body, bound);
  // Some servers leave out zlib's header, whose first byte names method 8.
  if (coding === 'deflate' && body[0]! % 16 !== 8) return inflateRawSync(body, bound);
  return ['gzip', 'x-gzip', 'deflate'].includes(coding) ? unzipSync(body, bound) : body;
}
