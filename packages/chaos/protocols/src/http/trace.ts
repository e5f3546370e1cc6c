import { brotliDecompressSync, constants, unzipSync } from 'node:zlib';
import type { TracedCall } from '@qflow/core';
import { clipped } from '../wire/framer.ts';
import { bounded, isId, utf8 } from '../wire/shape.ts';
import type { Description, Result } from '../wire/tapped-connection.ts';
import type { Head } from './grammar.ts';

export const safeMethods = ['GET', 'HEAD', 'OPTIONS'];

export function describeRequest({ start: [method = '', target = ''], idempotencyKey, origin }: Head): Description {
  // A request to a forward proxy names its origin, too.
  const path = utf8(target).replace(/^\w+:\/\/[^/?]*|[?#;].*/g, '');
  const segments = path.split('/').map((segment) => (isId(segment) ? '#' : segment));
  // The port of a mock may change with each run.
  const host = origin?.replace(/^\w+:\/\/|:\d+$/g, '') ?? '';
  const touches = [host || segments[1] || '/'];
  const common = {
    protocol: 'http',
    shape: bounded(`${method} ${host}${segments.join('/') || '/'}`),
    touches,
  } as const;
  if (method === 'CONNECT') return { kind: 'housekeeping', writes: [], ...common };
  if (safeMethods.includes(method)) return { kind: 'read', writes: [], ...common };
  return {
    kind: 'write',
    writes: touches,
    http: { method, target, idempotencyKey, request: '', response: '', ...(host && { isOfStandIn: true }) },
    ...common,
  };
}

export function resultOf({ http }: TracedCall, status: number, response: string): Result {
  if (http) return { outcome: status < 400 ? 'ok' : 'error', isDurable: status < 400, http: { ...http, response } };
  if (status >= 400 && status !== 404) return { outcome: 'error' };
  return { outcome: 'ok', isEmpty: status === 404 || ['', '[]', '{}', 'null'].includes(response.trim()) };
}

/** The start of a body as text, decompressed where that is possible. */
export function textOf(content: string, { encoding }: Head): string {
  if (encoding === null) return utf8(content);
  const [decompress, finishFlush] =
    encoding === 'br' ? [brotliDecompressSync, constants.BROTLI_OPERATION_FLUSH] : [unzipSync, constants.Z_SYNC_FLUSH];
  try {
    return utf8(
      clipped(decompress(Buffer.from(content, 'latin1'), { finishFlush, maxOutputLength: 2 ** 20 }).toString('latin1')),
    );
  } catch {
    return utf8(content);
  }
}
