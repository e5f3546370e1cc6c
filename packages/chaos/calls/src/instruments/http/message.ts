import type { IncomingHttpHeaders } from 'node:http';

export interface HttpRequest {
  readonly method: string;
  /** The path with its query. */
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  /** Decompressed, and clipped. */
  readonly body: Buffer;
}

/** The response, or the reason why the request cannot be replayed. */
export type Forwarded = HttpResponse | 'stream' | 'too-large' | 'broken';

/** `forward` sends the request to the server. The client gets the response, and the next request its turn, once this has resolved. */
export type OnRequest = (request: HttpRequest, forward: () => Promise<Forwarded>) => Promise<void>;

export const isSafeMethod = (method: string): boolean => ['GET', 'HEAD', 'OPTIONS', 'TRACE'].includes(method);

export function jsonIn(body: Buffer | string): Record<string, unknown> | undefined {
  try {
    const value = JSON.parse(String(body));
    return typeof value === 'object' && value !== null ? value : undefined;
  } catch {
    return undefined;
  }
}
