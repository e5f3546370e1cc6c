import { fillPlaceholders, type Placeholder, type PlaceholderScope, placeholdersIn } from '@qflow/core';

/** `PUT /items/{key} {value}`: how an operation is asked over HTTP. */
export interface RequestTemplate {
  readonly method: string;
  /** With its query. */
  readonly path: string;
  /** Absent: the request has no body. */
  readonly body?: string;
}

/** What stands in the placeholders of a template. Null stands for a value that is not there yet. */
export type Filling = Readonly<Record<string, string | number | null>>;

export interface PlainRequest {
  readonly method: string;
  readonly path: string;
  readonly body?: { readonly type: string; readonly text: string };
}

const methods = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE'];
const requestScope: PlaceholderScope = { form: /^(key|value|expected|(write|login)\.[^:]+)$/ };
/** Takes misspelt placeholders too, so that they can be reported. `${name}` belongs to a template of the server's. */
const anyScope: PlaceholderScope = { form: /./, notAfter: ['$'] };

const fill = (text: string, lookUp: (placeholder: Placeholder) => string): string =>
  fillPlaceholders(text, requestScope, lookUp);

/** A path may begin with a link that the write returned. */
const linkOf = (path: string): Placeholder | undefined =>
  placeholdersIn(path, requestScope).find(({ name, offset }) => name === 'write' && offset === 0);

/** @throws SyntaxError that says what is wrong, for whoever wrote it */
export function requestTemplate(text: string, example: string): RequestTemplate {
  const [, method = '', path = '', body] = /^(\S*)\s*(\S*)(?:\s+([\s\S]+))?$/.exec(text.trim()) ?? [];
  if (!methods.includes(method)) {
    throw new SyntaxError(`must be a request such as "${example}", and "${method}" is no method`);
  }
  if (!path.startsWith('/') && linkOf(path) === undefined) {
    throw new SyntaxError(`must be a request such as "${example}", with a path that begins with a slash`);
  }
  return { method, path, ...(body === undefined ? {} : { body }) };
}

/** The placeholders that a template has, such as `key`, known or not. Other braces in GraphQL select fields. */
export function holesOf({ path, body = '' }: RequestTemplate): readonly string[] {
  const text = `${path} ${body}`;
  const isGraphQl = /graphql|"query"\s*:|\b(query|mutation)\b[\w\s]*[({]/i.test(text);
  const unknown = isGraphQl ? [] : placeholdersIn(text, anyScope).filter(({ inner }) => !requestScope.form.test(inner));
  return [...placeholdersIn(text, requestScope), ...unknown].map(({ inner }) => inner);
}

/** Fills a template in. The look of its body decides on content type and escaping: JSON, a form, or plain text. */
export function requestFor({ method, path, body }: RequestTemplate, filling: Filling): PlainRequest {
  const filled = (name: string) => filling[name] ?? (name.startsWith('login.') ? '***' : null);
  const textOf = (name: string): string => filled(name)?.toString() ?? '';
  const urlEncoded = (text: string): string => fill(text, ({ inner }) => encodeURIComponent(textOf(inner)));
  const link = linkOf(path);
  const request = {
    method,
    path: urlEncoded(link ? pathOf(textOf(link.inner)) + path.slice(link.whole.length) : path),
  };
  if (body === undefined) return request;

  const shape = fill(body, () => '0');
  if (/^\s*[[{"]/.test(shape)) {
    const text = fill(body, ({ inner: name, offset }) => {
      if (!endsInsideString(body.slice(0, offset))) return JSON.stringify(filled(name));
      return JSON.stringify(String(filled(name))).slice(1, -1);
    });
    return { ...request, body: { type: 'application/json', text } };
  }
  if (shape.split('&').every((field) => /^[\w.%[\]-]+=\S*$/.test(field))) {
    return { ...request, body: { type: 'application/x-www-form-urlencoded', text: urlEncoded(body) } };
  }
  return { ...request, body: { type: 'text/plain', text: fill(body, ({ inner }) => textOf(inner)) } };
}

/** The host of a link is dropped: requests go to the system under test alone. */
function pathOf(url: string): string {
  const { pathname, search } = new URL(url, 'http://server.invalid');
  return pathname + search;
}

/** The known placeholders of a header. */
export const holesIn = (text: string): readonly string[] =>
  placeholdersIn(text, requestScope).map(({ inner }) => inner);

/** The placeholders that stand for fields of this response, each once. */
export const fieldsIn = (response: 'write' | 'login', holes: readonly string[]): readonly string[] =>
  [...new Set(holes)].filter((name) => name.startsWith(`${response}.`));

/** Fills headers in, and leaves out those whose placeholders have no value for this request. */
export const headersFor = (headers: Readonly<Record<string, string>>, filling: Filling): Record<string, string> =>
  Object.fromEntries(
    Object.entries(headers)
      .filter(([, text]) => holesIn(text).every((name) => name in filling))
      .map(([header, text]) => [header, fill(text, ({ inner }) => String(filling[inner]))]),
  );

const endsInsideString = (json: string): boolean => json.replace(/\\./g, '').split('"').length % 2 === 0;
