import type { IncomingHttpHeaders } from 'node:http';

// The tests speak plain HTTP to the proxy, also where the server speaks HTTPS.

/** A CSRF check compares these headers with the server's own scheme and `Host`. Other origins stay foreign. */
export function withSecureOrigin(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  const own = (['origin', 'referer'] as const).filter((name) =>
    `${headers[name]}/`.startsWith(`http://${headers.host}/`),
  );
  return { ...headers, ...Object.fromEntries(own.map((name) => [name, headers[name]!.replace('http:', 'https:')])) };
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
