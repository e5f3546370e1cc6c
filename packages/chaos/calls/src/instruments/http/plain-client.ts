import type { IncomingHttpHeaders } from 'node:http';

// The tests speak plain HTTP to the proxy, also where the server speaks HTTPS.

const FORBIDDEN = 403;

const originsIn = (headers: IncomingHttpHeaders) =>
  (['origin', 'referer'] as const).filter((name) => `${headers[name]}/`.startsWith(`http://${headers.host}/`));

/** A CSRF check compares these headers with the server's own scheme and `Host`. Other origins stay foreign. */
export function withSecureOrigin(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  const own = originsIn(headers);
  return { ...headers, ...Object.fromEntries(own.map((name) => [name, headers[name]!.replace('http:', 'https:')])) };
}

/** The scheme that the server expects in the proxy's origin. One that may know the plain address shows it by its first writes. */
export class ExpectedOrigin {
  #state: 'unknown' | 'trying' | 'plain' | 'secure';

  constructor(mayKnowProxy: boolean) {
    this.#state = mayKnowProxy ? 'unknown' : 'secure';
  }

  headersFor(headers: IncomingHttpHeaders): IncomingHttpHeaders {
    return this.#state === 'trying' || this.#state === 'secure' ? withSecureOrigin(headers) : headers;
  }

  /** Takes the status of a write, and tells whether to send it again with the other scheme. */
  needsRetry(headers: IncomingHttpHeaders, status: number): boolean {
    if (originsIn(headers).length === 0) return false;
    if (this.#state === 'unknown') this.#state = status === FORBIDDEN ? 'trying' : 'plain';
    else if (this.#state === 'trying') this.#state = status === FORBIDDEN ? 'unknown' : 'secure';
    return this.#state === 'trying';
  }
}

/**
 * Adds a copy without `Secure` of each such cookie, since jars such as Python's never send the original over plain HTTP.
 * Browsers and curl do so on loopback. They need the original, since they reject the copy of a `__Host-` or `__Secure-` cookie.
 */
export function withPlainCookies(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  const { 'set-cookie': cookies = [] } = headers;
  const copies = cookies
    .map((one) => one.replace(/;\s*secure\s*(=[^;]*)?(?=;|$)/gi, ''))
    .filter((one, at) => one !== cookies[at]);
  return copies.length === 0 ? headers : { ...headers, 'set-cookie': [...cookies, ...copies] };
}
