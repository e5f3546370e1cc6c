import { isSecretField } from '@qflow/host/secrets';
import { type HttpRequest, type HttpResponse, jsonIn } from '../../instruments/http/message.ts';

const DEEPEST = 8;

/** These values open nothing. */
const harmlessName = /[cx]srf|flash|messages?$|(page|sync|next|continuation)[_-]?token/i;
const jwt = /\beyJ[\w-]+\.[\w-]+\./;

/** The credentials in a document. A voucher has no form of its own, and shows only beside other responses: see `haveOwnCodes`. */
export function tokensIn(value: unknown, name = '', depth = 0): readonly string[] {
  if (harmlessName.test(name) || depth > DEEPEST) return [];
  if (typeof value === 'string') {
    const query = /^\S*[?#](\S+)$/.exec(value)?.[1];
    if (query !== undefined) return tokensIn(Object.fromEntries(new URLSearchParams(query)), '', depth + 1);
    return isSecretField(name, value) || jwt.test(value) ? [value] : [];
  }
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => tokensIn(inner, Array.isArray(value) ? name : key, depth + 1));
}

/** The value of a cookie, unless the header only deletes it. */
function valueOfCookie(header: string): readonly string[] {
  const [, name = '', value = ''] = /^([^=;]*)="?([^;"]*)/.exec(header) ?? [];
  const hasExpired =
    /;\s*max-age=(0|-)/i.test(header) || Date.parse(/expires=([^;]*)/i.exec(header)?.[1] ?? '') < Date.now();
  return value === '' || hasExpired || harmlessName.test(name) ? [] : [value];
}

/** Whether a response hands out a token or a cookie that its request has not brought along. */
export function hasNewToken({ headers, body }: HttpResponse, request: HttpRequest): boolean {
  const { 'set-cookie': cookies = [], ...others } = headers;
  const tokens = [...[cookies].flat().flatMap(valueOfCookie), ...tokensIn([others, jsonIn(body) ?? String(body)])];
  if (tokens.length === 0) return false;
  const sent = `${request.url} ${Object.values(request.headers)} ${request.body}`;
  return tokens.some((token) => !sent.includes(token));
}
