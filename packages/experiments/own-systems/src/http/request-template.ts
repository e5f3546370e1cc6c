/** `PUT /items/{key} {value}`: how an operation is asked over HTTP. */
export interface RequestTemplate {
  readonly method: string;
  /** With its query. */
  readonly path: string;
  /** Absent: the request has no body. */
  readonly body?: string;
}

/** What stands in the placeholders of a template. Null stands for a value that is not there yet. */
export interface Filling {
  readonly key?: string;
  readonly value?: string | null;
  readonly expected?: string | null;
}

export interface PlainRequest {
  readonly method: string;
  readonly path: string;
  readonly body?: { readonly type: string; readonly text: string };
}

const methods = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE'];
const pattern = /\{(key|value|expected)\}/g;

/** @throws SyntaxError that says what is wrong, for whoever wrote it */
export function requestTemplate(text: string, example: string): RequestTemplate {
  const [, method = '', path = '', body] = /^(\S*)\s*(\S*)(?:\s+([\s\S]+))?$/.exec(text.trim()) ?? [];
  if (!methods.includes(method)) {
    throw new SyntaxError(`must be a request such as "${example}", and "${method}" is no method`);
  }
  if (!path.startsWith('/')) {
    throw new SyntaxError(`must be a request such as "${example}", with a path that begins with a slash`);
  }
  return { method, path, ...(body === undefined ? {} : { body }) };
}

/** The placeholders that a template has, such as `key`, known or not. Other braces in GraphQL select fields. */
export function holesOf({ path, body = '' }: RequestTemplate): readonly string[] {
  const text = `${path} ${body}`;
  const isGraphQl = /graphql|"query"\s*:|\b(query|mutation)\b[\w\s]*[({]/i.test(text);
  return [...text.matchAll(isGraphQl ? pattern : /\{([A-Za-z][\w.:-]*)\}/g)].map(([, name]) => name!);
}

/** Fills a template in. The look of its body decides on content type and escaping: JSON, a form, or plain text. */
export function requestFor({ method, path, body }: RequestTemplate, filling: Filling): PlainRequest {
  const textOf = (name: string): string | null => filling[name as keyof Filling] ?? null;
  const urlEncoded = (text: string): string =>
    text.replace(pattern, (_, name) => encodeURIComponent(textOf(name) ?? ''));
  const request = { method, path: urlEncoded(path) };
  if (body === undefined) return request;

  const shape = body.replace(pattern, '0');
  if (/^\s*[[{"]/.test(shape)) {
    const text = body.replace(pattern, (_, name, offset) => {
      const json = JSON.stringify(textOf(name));
      return endsInsideString(body.slice(0, offset)) && textOf(name) !== null ? json.slice(1, -1) : json;
    });
    return { ...request, body: { type: 'application/json', text } };
  }
  if (shape.split('&').every((field) => /^[\w.%[\]-]+=\S*$/.test(field))) {
    return { ...request, body: { type: 'application/x-www-form-urlencoded', text: urlEncoded(body) } };
  }
  return { ...request, body: { type: 'text/plain', text: body.replace(pattern, (_, name) => textOf(name) ?? '') } };
}

const endsInsideString = (json: string): boolean => json.replace(/\\./g, '').split('"').length % 2 === 0;
