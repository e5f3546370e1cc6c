import { credentialsIn, decoded, isCredentialName, maskOf } from '@qflow/host/secrets';
import type { HttpRequest, HttpResponse } from './message.ts';

type Message = HttpRequest | HttpResponse;
type Hide = (name: string, value: string) => string;

const MOST_CHARACTERS = 160;
/** A longer body is told by its type and size. */
const MOST_READ_BYTES = 256 * 2 ** 10;
/** Shorter values are hidden where they stand. Elsewhere they would match ordinary text. */
const LEAST_TAUGHT = 8;

/** An argument in GraphQL, or a field of JSON within a text. */
const quotedField = /(?<![\w-])([\w-]{1,64})("?\s{0,8}[:=]\s{0,8}")((?:[^"\\]|\\.)*)/g;
const formField = /(?<=^|[?&#])([^=?&#]+)=([^&#]*)/g;
const multipartField = /; name="([^"]{1,64})"\r\n\r\n([^\r]{0,4096})/g;
/** A link that resets a password has its token without a name. */
const opaque = /(?<![\w-])(?=[\w-]*\d)([\w-]{4})[\w-]{20,}/g;

/** One masked line, such as `POST /orders {"n":1}` or `201 {"id":4}`. */
export function excerptOf(message: Message): string {
  const { text, credentials } = redacted(message);
  const masked = maskOf(credentials).text(text.slice(0, 20 * MOST_CHARACTERS));
  const line = masked
    .replace(opaque, '$1…')
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .trim();
  return line.length > MOST_CHARACTERS ? `${line.slice(0, MOST_CHARACTERS)}…` : line;
}

/** The credentials in the headers, cookies, query and body. */
export const credentialsOf = (message: Message): readonly string[] => redacted(message).credentials;

function redacted(message: Message): { readonly text: string; readonly credentials: readonly string[] } {
  const found = Object.entries(message.headers).flatMap(([name, values = []]) => {
    if (!isCredentialName(name)) return [];
    const pairs = [values].flat().flatMap((value) => value.split(/; */, name === 'set-cookie' ? 1 : undefined));
    return name.endsWith('cookie')
      ? pairs.map((pair) => pair.slice(pair.indexOf('=') + 1))
      : credentialsIn({ headers: { [name]: String(values) } });
  });
  const hide: Hide = (name, value) => {
    if (!isSecret(name) || value === '') return value;
    found.push(value);
    return '***';
  };
  const head =
    'method' in message
      ? `${message.method} ${inForm(message.url, hide)}`
      : `${message.status} ${inForm(message.headers.location ?? '', hide)}`;
  const text = `${head} ${bodyOf(message, hide)}`;
  return { text, credentials: found.filter(({ length }) => length >= LEAST_TAUGHT && length <= 4_096) };
}

/** `user[pass]` is a field of a form. A plain `key` is mostly half of a pair. */
const isSecret = (name: string): boolean =>
  name !== 'key' && isCredentialName(name.slice(-64).replaceAll('[', '.').replaceAll(']', ''));

const inForm = (text: string, hide: Hide): string =>
  text.replace(
    formField,
    (_, name, value) => `${decoded(name)}=${inText(hide(decoded(name), decoded(value.replaceAll('+', ' '))), hide)}`,
  );

const inText = (text: string, hide: Hide): string =>
  text.replace(quotedField, (_, name, sign, value) => name + sign + hide(name, value));

/** @param name that of the field, or of a secret field around it */
function inJson(value: unknown, name: string, hide: Hide): unknown {
  if (typeof value === 'string') return inText(hide(name, value), hide);
  if (typeof value === 'number' && isSecret(name)) return '***';
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((one) => inJson(one, name, hide));
  return Object.fromEntries(
    Object.entries(value).map(([key, one]) => [key, inJson(one, isSecret(name) ? name : key, hide)]),
  );
}

/** Only formats whose fields have names are quoted, and the short texts of responses. */
function bodyOf(message: Message, hide: Hide): string {
  const { body, headers } = message;
  if (body.length === 0) return '';
  const [type = 'text/plain'] = headers['content-type']?.toLowerCase().split(';') ?? [];
  const summary = `(${type}, ${body.length} bytes)`;
  const text = body.toString('utf8', 0, MOST_READ_BYTES);
  if (type.startsWith('multipart/')) for (const [, name, value] of text.matchAll(multipartField)) hide(name!, value!);
  if (body.length > MOST_READ_BYTES) return summary;
  try {
    return JSON.stringify(inJson(JSON.parse(text), '', hide));
  } catch {
    if (type.endsWith('form-urlencoded')) return inForm(text, hide);
    if ('method' in message) return summary;
    return type === 'text/plain' ? inText(text, hide) : (/<title>([^<]{1,200})</.exec(text)?.[1] ?? summary);
  }
}
