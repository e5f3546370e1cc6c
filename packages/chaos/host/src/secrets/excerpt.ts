import type { IncomingHttpHeaders } from 'node:http';
import { credentialsIn, isSecretField } from './credentials.ts';
import { maskedDocument } from './document.ts';
import { growingMask } from './growing-mask.ts';
import { isCredentialName } from './names.ts';
import { looksRandom } from './paths.ts';
import { quotedIfWord } from './words.ts';

type Message = { readonly headers: IncomingHttpHeaders; readonly body: Buffer } & (
  | { readonly method: string; readonly url: string }
  | { readonly status: number }
);

const MOST_CHARACTERS = 160;
/** Credentials are looked for in so much of a body. */
const MOST_READ_BYTES = 64 * 2 ** 10;
/** Shorter values are hidden where they stand. Elsewhere they would match ordinary text. The quotes of a word count. */
const LEAST_TAUGHT = 8;

const multipartField = /; name="([^"]{1,64})"\r\n\r\n([^\r]{0,4096})/g;
/** A long value without a telling name may be a token too. */
const opaque = /(?<![\w-])(?=[\w-]*\d)([\w-]{4})[\w-]{20,}/g;

/** One masked line, such as `POST /orders {"n":1}` or `201 {"id":4}`. */
export function excerptOf(message: Message): string {
  const { text, credentials } = redacted(message);
  const masked = growingMask(new Set(credentials), []).text(text.slice(0, 20 * MOST_CHARACTERS));
  const line = masked
    .replace(opaque, (whole, start, at) => (masked[at - 1] === '/' && !looksRandom(whole) ? whole : `${start}…`))
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .trim();
  return line.length > MOST_CHARACTERS ? `${line.slice(0, MOST_CHARACTERS)}…` : line;
}

/** The credentials in the headers, cookies, path, query and body. */
export const credentialsOf = (message: Message): readonly string[] => redacted(message).credentials;

function redacted(message: Message): { readonly text: string; readonly credentials: readonly string[] } {
  const found = [...inHeaders(message), ...inParts(message)];
  const isRequest = 'method' in message;
  const head = isRequest ? `${message.method} ${message.url}` : `${message.status} ${message.headers.location ?? ''}`;
  const text = [head, bodyOf(message)]
    .map((part) => maskedDocument(part, !isRequest && message.status >= 400, (secret) => found.push(secret)))
    .join(' ');
  return {
    text,
    credentials: found.map(quotedIfWord).filter(({ length }) => length >= LEAST_TAUGHT && length <= 4_096),
  };
}

const inHeaders = ({ headers }: Message): readonly string[] =>
  Object.entries(headers).flatMap(([name, values = []]) => {
    if (!name.endsWith('cookie'))
      return isCredentialName(name) || isSecretField(name, `${values}`)
        ? credentialsIn({ headers: { [name]: `${values}` } })
        : [];
    const pairs = [values].flat().flatMap((value) => value.split(/; */, name === 'set-cookie' ? 1 : undefined));
    // A cookie may hold a setting, such as `view=calendar`.
    return pairs.map((pair) => pair.slice(pair.indexOf('=') + 1)).filter((value) => !/^[a-z]{0,12}$/.test(value));
  });

function inParts({ headers, body }: Message): readonly string[] {
  if (!headers['content-type']?.startsWith('multipart/')) return [];
  const fields = [...body.toString('utf8', 0, MOST_READ_BYTES).matchAll(multipartField)];
  return fields.flatMap(([, name = '', value = '']) => (isSecretField(name, value) ? value : []));
}

/** Only formats whose fields have names are quoted, and the texts and titles of responses. */
function bodyOf(message: Message): string {
  const { body, headers } = message;
  const [type = 'text/plain'] = headers['content-type']?.toLowerCase().split(';') ?? [];
  const text = body.toString('utf8', 0, MOST_READ_BYTES);
  if (/^\s*($|\[|\{\s*["}])/.test(text) || /(form-urlencoded|graphql)$/.test(type)) return text;
  const summary = `(${type}, ${body.length} bytes)`;
  if ('method' in message) return summary;
  return type === 'text/plain' ? text : (/<title>([^<]{1,200})</.exec(text)?.[1] ?? summary);
}
