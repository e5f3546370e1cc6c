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
const pattern = /\{(key|value|expected|(?:write|login)\.[\w.@$[\]-]+)\}/g;
/** A path may begin with a link that the write returned. */
const link = /^\{(write\.[^}]+)\}/;

/** @throws SyntaxError that says what is wrong, for whoever wrote it */
export function requestTemplate(text: string, example: string): RequestTemplate {
  const [, method = '', path = '', body] = /^(\S*)\s*(\S*)(?:\s+([\s\S]+))?$/.exec(text.trim()) ?? [];
  if (!methods.includes(method)) {
    throw new SyntaxError(`must be a request such as "${example}", and "${method}" is no method`);
  }
  if (!path.startsWith('/') && !link.test(path)) {
    throw new SyntaxError(`must be a request such as "${example}", with a path that begins with a slash`);
  }
  return { method, path, ...(body === undefined ? {} : { body }) };
}

/** The placeholders that a template has, such as `key`, known or not. Other braces in GraphQL select fields. */
export function holesOf({ path, body = '' }: RequestTemplate): readonly string[] {
  const text = `${path} ${body}`;
  const isGraphQl = /graphql|"query"\s*:|\b(query|mutation)\b[\w\s]*[({]/i.test(text);
  return [...text.matchAll(isGraphQl ? pattern : /\{([A-Za-z][\w.:@$[\]-]*)\}/g)].map(([, name]) => name!);
}

/** Fills a template in. The look of its body decides on content type and escaping: JSON, a form, or plain text. */
export function requestFor({ method, path, body }: RequestTemplate, filling: Filling): PlainRequest {
  const filled = (name: string) => filling[name] ?? (name.startsWith('login.') ? '***' : null);
  const textOf = (name: string): string | null => filled(name)?.toString() ?? null;
  const urlEncoded = (text: string): string =>
    text.replace(pattern, (_, name) => encodeURIComponent(textOf(name) ?? ''));
  const request = { method, path: urlEncoded(path.replace(link, (_, name) => pathOf(textOf(name) ?? ''))) };
  if (body === undefined) return request;

  const shape = body.replace(pattern, '0');
  if (/^\s*[[{"]/.test(shape)) {
    const text = body.replace(pattern, (_, name, offset) => {
      if (!endsInsideString(body.slice(0, offset))) return JSON.stringify(filled(name));
      return JSON.stringify(String(filled(name))).slice(1, -1);
    });
    return { ...request, body: { type: 'application/json', text } };
  }
  if (shape.split('&').every((field) => /^[\w.%[\]-]+=\S*$/.test(field))) {
    return { ...request, body: { type: 'application/x-www-form-urlencoded', text: urlEncoded(body) } };
  }
  return { ...request, body: { type: 'text/plain', text: body.replace(pattern, (_, name) => textOf(name) ?? '') } };
}

/** The host of a link is dropped: requests go to the system under test alone. */
function pathOf(url: string): string {
  const { pathname, search } = new URL(url, 'http://server.invalid');
  return pathname + search;
}

/** The known placeholders of a header. */
export const holesIn = (text: string): readonly string[] => [...text.matchAll(pattern)].map(([, name]) => name!);

/** The placeholders that stand for fields of this response, each once. */
export const fieldsIn = (response: 'write' | 'login', holes: readonly string[]): readonly string[] =>
  [...new Set(holes)].filter((name) => name.startsWith(`${response}.`));

/** Fills headers in, and leaves out those whose placeholders have no value for this request. */
export const headersFor = (headers: Readonly<Record<string, string>>, filling: Filling): Record<string, string> =>
  Object.fromEntries(
    Object.entries(headers)
      .filter(([, text]) => holesIn(text).every((name) => name in filling))
      .map(([header, text]) => [header, text.replace(pattern, (_, name) => String(filling[name]))]),
  );

const endsInsideString = (json: string): boolean => json.replace(/\\./g, '').split('"').length % 2 === 0;
