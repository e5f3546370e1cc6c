import { clipped, type Grammar } from '../wire/framer.ts';
import { isIdempotencyHeader } from './keys.ts';

// The framing of HTTP/1 messages, after RFC 9112, section 6.

/** One link carries the calls to all providers, so the gateway names the origin of each. */
export const ORIGIN_HEADER = 'x-qflow-origin';

export interface Head {
  /** The words of the request line or status line. */
  readonly start: readonly string[];
  /** Null where no header states it. */
  readonly length: number | 'chunked' | null;
  readonly expectsContinue: boolean;
  readonly closes: boolean;
  readonly encoding: string | null;
  readonly idempotencyKey: string | null;
  readonly origin: string | null;
}

export function* head(): Grammar<Head> {
  let first = '';
  while (first === '') first = yield 'line';
  let length: Head['length'] = null;
  let expectsContinue = false;
  let encoding: string | null = null;
  let idempotencyKey: string | null = null;
  let origin: string | null = null;
  let closes = first.endsWith('HTTP/1.0');
  for (let line = yield 'line'; line !== ''; line = yield 'line') {
    if (/^transfer-encoding:.*chunked$/i.test(line)) length = 'chunked';
    if (/^content-length:/i.test(line)) length ??= Number.parseInt(line.slice(line.indexOf(':') + 1), 10);
    expectsContinue ||= /^expect:\s*100-continue/i.test(line);
    encoding ??= /^content-encoding:\s*(.*)/i.exec(line)?.[1] ?? null;
    const [, name = '', value = ''] = /^([^:]{1,80}):\s*(.*)/.exec(line) ?? [];
    if (isIdempotencyHeader(name)) idempotencyKey ??= value;
    if (line.startsWith(`${ORIGIN_HEADER}: `)) origin = line.slice(ORIGIN_HEADER.length + 2);
    closes ||= /^connection:.*\bclose\b/i.test(line);
  }
  return { start: first.split(' '), length, expectsContinue, closes, encoding, idempotencyKey, origin };
}

/** Returns the start of the content. @param halfway is called in the middle of a body, or of each of its chunks */
export function* body(length: number | 'chunked', halfway?: () => void): Grammar<string> {
  if (length === 0) return '';
  if (length !== 'chunked') {
    const firstHalf = yield Math.floor(length / 2);
    halfway?.();
    return clipped(firstHalf + (yield Math.ceil(length / 2)));
  }
  let content = '';
  for (let size = Number.parseInt(yield 'line', 16); size !== 0; size = Number.parseInt(yield 'line', 16)) {
    content = clipped(content + (yield* body(size, halfway)));
    yield 'line';
  }
  let trailer = yield 'line';
  while (trailer !== '') trailer = yield 'line';
  return content;
}
