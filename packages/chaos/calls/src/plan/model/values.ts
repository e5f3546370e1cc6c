import type { IncomingHttpHeaders } from 'node:http';
import type { Route } from '@qflow/adapters';
import { isIdempotencyHeader } from '@qflow/protocols';
import { jsonIn } from '../../instruments/http/message.ts';
import type { Invocation } from './invocation.ts';

/** A larger body is an upload. */
const MOST_BODY_BYTES = 64 * 1024;
const MOST_VALUES = 100;

const PARAMETER = /\{([^{}]*)\}/g;
const MULTIPART_FIELD = /(?<=; name="([^"]*)"\r\n\r\n).*?(?=\r\n--)/gs;
/** Relay's global id is the Base64 of a type and a key. */
const GLOBAL_ID = /^([A-Z]\w*):([\w-]+)$/;
const OF_TRANSPORT = /^(content-|accept|if-|x-qflow-|(host|user-agent|connection|origin|referer)$)/;

/** A text or a number that the caller of an entry has chosen. */
export interface Value {
  /** Its index among the values of its invocation. */
  readonly place: number;
  readonly part: 'path' | 'field' | 'header';
  readonly name: string;
  /** Of a part of the path: the segment before it. */
  readonly after?: string | undefined;
  readonly text: string;
}

export interface Routed {
  readonly invocation: Invocation;
  readonly route: Route | undefined;
}

/** The headers that may tell who calls. */
export type Login = Readonly<Record<string, string>>;

export interface LoginOfTest {
  readonly login: Login;
  readonly test: string;
}

type Replace = (value: Omit<Value, 'place'>) => string;

export const loginOf = ({ headers }: Pick<Invocation, 'headers'>): Login =>
  Object.fromEntries(
    Object.entries(headers).flatMap(([name, text]) =>
      OF_TRANSPORT.test(name) || isIdempotencyHeader(name) || !text ? [] : [[name, String(text)]],
    ),
  );

export const withHeaders = <One extends Routed>(one: One, headers: IncomingHttpHeaders): One => ({
  ...one,
  invocation: { ...one.invocation, headers: { ...one.invocation.headers, ...headers } },
});

export function withLogin<One extends Routed>(one: One, login: Login): One {
  const old = loginOf(one.invocation);
  const others = Object.entries(one.invocation.headers).filter(([name]) => !(name in old));
  return { ...one, invocation: { ...one.invocation, headers: { ...Object.fromEntries(others), ...login } } };
}

export function valuesIn(one: Routed): readonly Value[] {
  const values: Value[] = [];
  withValues(one, (value) => void values.push(value));
  return values;
}

/** Replaces values in the address, the body and the login. A part without a new value keeps its bytes. */
export function withValues<One extends Routed>(one: One, textOf: (value: Value) => string | undefined): One {
  let count = 0;
  const plain: Replace = (value) =>
    (count < MOST_VALUES ? textOf({ ...value, place: count++ }) : undefined) ?? value.text;
  const replace: Replace = (value) => {
    const decoded = Buffer.from(value.text.slice(0, 200), 'base64');
    const [, type, key] = (decoded.toString('base64') === value.text && GLOBAL_ID.exec(String(decoded))) || [];
    if (key === undefined) return plain(value);
    return Buffer.from(`${type}:${plain({ ...value, name: `${type} id`, text: key })}`).toString('base64');
  };

  const { invocation } = one;
  const [address = '', query] = invocation.url.split(/\?(.*)/s);
  // The address of a call holds no argument.
  const { path, route } = inPath(address, one.route, invocation.address === undefined ? replace : ({ text }) => text);
  const url = query === undefined ? path : `${path}?${inForm(query, replace)}`;
  const body = inBody(invocation, replace);
  const login = Object.entries(loginOf(invocation)).map(([name, text]) => [name, inHeader(name, text, replace)]);
  const headers = { ...invocation.headers, ...Object.fromEntries(login), 'content-length': String(body.length) };
  return { ...one, route, invocation: { ...invocation, url, headers, body } };
}

function inPath(path: string, route: Route | undefined, replace: Replace) {
  if (route === undefined) {
    const segments = path.split('/').map((text, at, all) => {
      const now = text && replace({ part: 'path', name: '', after: all[at - 1], text });
      return now === text ? text : encodeURIComponent(now);
    });
    return { path: segments.join('/'), route };
  }
  const params = { ...route.params };
  const filled = route.template.replace(PARAMETER, (_, name: string, at: number) => {
    const after = route.template.slice(0, at).split('/').at(-2);
    params[name] = replace({ part: 'path', name, after, text: route.params[name] ?? '' });
    return params[name].split('/').map(encodeURIComponent).join('/');
  });
  const isSame = Object.entries(params).every(([name, text]) => text === (route.params[name] ?? ''));
  return isSame
    ? { path, route }
    : { path: filled.replace(/[^!-~]+/g, encodeURIComponent), route: { ...route, params } };
}

function inForm(form: string, replace: Replace): string {
  const old = [...new URLSearchParams(form)];
  const now = old.map(([name, text]): [string, string] => [name, replace({ part: 'field', name, text })]);
  return now.every(([, text], at) => text === old[at]![1]) ? form : String(new URLSearchParams(now));
}

function inBody({ body, headers }: Invocation, replace: Replace): Buffer {
  if (body.length > MOST_BODY_BYTES) return body;
  const type = headers['content-type'] ?? '';
  const bytes = body.toString('latin1');
  const json = jsonIn(body);
  if (json !== undefined) {
    const now = JSON.stringify(inJson(json, '', replace));
    return now === JSON.stringify(json) ? body : Buffer.from(now);
  }
  if (type.includes('urlencoded')) return Buffer.from(inForm(bytes, replace), 'latin1');
  if (!type.includes('multipart')) return body;
  const parts = bytes.replace(MULTIPART_FIELD, (field, name: string) => {
    const text = String(Buffer.from(field, 'latin1'));
    const now = replace({ part: 'field', name, text });
    return now === text ? field : Buffer.from(now).toString('latin1');
  });
  return Buffer.from(parts, 'latin1');
}

/** A number stays a number. */
function inJson(value: unknown, name: string, replace: Replace): unknown {
  if (Array.isArray(value)) return value.map((one) => inJson(one, name, replace));
  if (typeof value === 'object' && value !== null)
    return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, inJson(one, key, replace)]));
  if (typeof value !== 'string' && typeof value !== 'number') return value;
  const text = replace({ part: 'field', name, text: String(value) });
  return typeof value === 'number' && text !== '' && Number.isFinite(Number(text)) ? Number(text) : text;
}

/** Each cookie is a value, and so is the last word of any other header, as in `Bearer …`. */
function inHeader(header: string, line: string, replace: Replace): string {
  function inWord(name: string, text: string): string {
    const now = replace({ part: 'header', name, text });
    return /^[!-~]+$/.test(now) ? now : text;
  }
  if (header !== 'cookie') return line.replace(/\S+$/, (text) => inWord(header, text));
  return line.replace(/([^;= ]+)=([^;]+)/g, (_, name: string, text: string) => `${name}=${inWord(name, text)}`);
}

/** Another text of the same form, and of the same length. An address keeps its host. */
export function freshOf(text: string): string {
  const other = (old: string): string => (/\d/.test(old) ? '78' : /[a-z]/.test(old) ? 'qz' : 'QZ').replace(old, '')[0]!;
  return text.replace(/[a-z\d](?=[^a-z\d@]*(@|$))/i, other);
}
