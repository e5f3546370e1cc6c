import { decoded, isSecretField } from './credentials.ts';
import { isCredentialName, isSecretByName, MASKED, roleInPair, secrecyOf } from './names.ts';

/** A brace, the end of a line, or the start of a field in JSON at any depth of quoting, in a form, or in a logged object. */
const token = /[{}\n]|(?<![\w.%[\]-])([\w.%[\]-]{1,96})(?:(\\{0,7}["']|) ?(?::|=>) ?|=)(\\{0,7}["']|)/g;
const unquoted = /\[[^[\]]{0,4096}\]|\{[^{}]{0,4096}\}|[^\s&,;"'\\{}[\])]{0,4096}/y;

interface Value {
  readonly start: number;
  readonly text: string;
  /** A masked number needs quotes to stay JSON. */
  readonly quote: string;
}

/** The fields of one object or line. A form tells its pairs apart by an index, as in `settings[0][name]`. */
type Scope = Map<string, { name?: string; readonly values: Value[] }>;

/** Whether the value of a pair is secret. Its name is data, so it may be a title such as `Secret Santa`, or a key such as `key-1`. */
export function isSecretPair(name: string, value: string): boolean {
  const isTitle = name.includes(' ') && !/(password|secret|token|key|number|code)$/i.test(name);
  if (isTitle || /^keys?[\W_\d]*$/i.test(name) || /^(true|false|null|)$/.test(value)) return false;
  return isSecretByName(name) || (isSecretField(name, value) && !/^\d{1,5}$/.test(value));
}

/** Masks the value in `{"name": "smtp_password", "value": …}` and its like, in either order. */
export function withoutPairValues(text: string, onSecret?: (value: string) => void): string {
  if (!/val/i.test(text)) return text;
  let [masked, end] = ['', 0];
  for (const value of secretsIn(text).sort((one, other) => one.start - other.start)) {
    if (value.start < end) continue;
    onSecret?.(value.text);
    masked += text.slice(end, value.start) + value.quote + MASKED + value.quote;
    end = value.start + value.text.length;
  }
  return masked + text.slice(end);
}

function secretsIn(text: string): Value[] {
  const secrets: Value[] = [];
  const scopes: (Scope | undefined)[] = [undefined];
  let readUpTo = 0;
  for (const { 0: found, 1: field, 2: quoteOfName = '', 3: quote = '', index } of text.matchAll(token)) {
    if (index < readUpTo) continue;
    if (found === '{') scopes.push(undefined);
    else if (found === '}' && scopes.length > 1) scopes.pop();
    else if (found === '\n') scopes[0] = undefined;
    const role = field === undefined ? undefined : roleInPair(decoded(field));
    if (role === undefined) continue;

    const start = index + found.length;
    const content = valueAt(text, start, quote);
    // A value may hold a document with pairs of its own.
    if (!/^(\[|\{[\s\\"'])/.test(content)) readUpTo = start + content.length;
    const scope: Scope = scopes.pop() ?? new Map();
    const place = decoded(field!).replace(/\D/g, '');
    const pair = scope.get(place) ?? { values: [] };
    scopes.push(scope.set(place, pair));
    if (role === 'value') pair.values.push({ start, text: content, quote: quote === '' ? quoteOfName : '' });
    else if (secrecyOf(content) !== 'none' && !isCredentialName(pair.name ?? '')) pair.name = decoded(content);
    if (pair.name === undefined) continue;
    for (const value of pair.values.splice(0)) if (isSecretPair(pair.name, value.text)) secrets.push(value);
  }
  return secrets;
}

/** A string may lack its end. Each depth of quoting doubles the backslashes before a quote. */
function valueAt(text: string, start: number, quote: string): string {
  if (quote === '') {
    unquoted.lastIndex = start;
    return unquoted.exec(text)![0];
  }
  let [end, backslashes] = [start, 0];
  for (; end < text.length && text[end] !== '\n'; end++) {
    if (text[end] === quote.at(-1) && backslashes % (2 * quote.length) < quote.length)
      return text.slice(start, end - (backslashes % quote.length));
    backslashes = text[end] === '\\' ? backslashes + 1 : 0;
  }
  return text.slice(start, end);
}
