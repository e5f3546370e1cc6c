import type { HttpWrite } from '@qflow/core';

/** The headers of the IETF's draft and its variants, of OASIS' Repeatable Requests, and of PayPal. */
export const isIdempotencyHeader = (name: string): boolean =>
  /^([\w-]*idempoten[\w-]*|(repeatability|paypal)-request-id)$/i.test(name);

/** With those of AWS. A nested field of a form, such as `metadata[idempotency_key]`, is none, since a provider only stores it. */
export const isIdempotencyField = (name: string): boolean =>
  isIdempotencyHeader(name) || /^client_?(request_?)?token$/i.test(name);

/** The idempotency key among the headers, or among the top-level fields of a request. */
export function keyAmong(fields: object, isKey: (name: string) => boolean): string | undefined {
  const [, key] =
    Object.entries(fields).find(
      ([name, value]) => isKey(name) && value !== '' && ['string', 'number'].includes(typeof value),
    ) ?? [];
  return key?.toString();
}

/** Those of the query, and of a body of JSON or of a form. Clipped JSON has none. */
export function topLevelFieldsOf({ target, request }: HttpWrite): Record<string, unknown> {
  const query = Object.fromEntries(new URLSearchParams(/\?(.*)/.exec(target)?.[1]));
  if (!/^\s*[{[<]/.test(request)) return { ...query, ...Object.fromEntries(new URLSearchParams(request)) };
  try {
    return { ...query, ...JSON.parse(request) };
  } catch {
    return query;
  }
}
