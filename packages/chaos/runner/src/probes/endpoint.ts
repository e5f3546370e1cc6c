import { decoded } from '@qflow/host/secrets';

const MOST_BYTES = 4 * 2 ** 20;

export interface Endpoint {
  readonly url: URL;
  readonly headers: Headers;
  readonly timeoutMs: number;
}

/** Credentials in the URL become basic authentication. @throws TypeError that quotes no value */
export function endpointOf(address: string, headers: Readonly<Record<string, string>>, timeoutMs: number): Endpoint {
  if (!/^https?:\/\//i.test(address)) throw new TypeError('the address must begin with http:// or https://');
  const url = new URL(address);
  const login = Buffer.from(`${decoded(url.username)}:${decoded(url.password)}`).toString('base64');
  const basic = url.username + url.password === '' ? {} : { authorization: `Basic ${login}` };
  url.username = '';
  url.password = '';
  try {
    return { url, headers: new Headers({ ...basic, ...headers }), timeoutMs };
  } catch {
    throw new TypeError('a header has an invalid name or value');
  }
}

/** One GET request. It follows no redirect, and cuts off a long body. @throws Error that names only the host */
export async function get({
  url,
  headers,
  timeoutMs,
}: Endpoint): Promise<{ readonly status: number; readonly body: string }> {
  const timeout = new AbortController();
  const { signal } = timeout;
  const timer = setTimeout(() => timeout.abort(), timeoutMs);
  try {
    const response = await fetch(url, { headers, signal, redirect: 'manual' });
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    for await (const chunk of response.body ?? []) {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes >= MOST_BYTES) break;
    }
    return { status: response.status, body: Buffer.concat(chunks).toString() };
  } catch (thrown) {
    if (signal.aborted) throw new Error(`${url.host} did not respond within ${timeoutMs} ms`);
    const code = (thrown as { readonly cause?: { readonly code?: string } }).cause?.code;
    throw new Error(`${url.host} cannot be reached${code === undefined ? '' : ` (${code})`}`);
  } finally {
    clearTimeout(timer);
  }
}
