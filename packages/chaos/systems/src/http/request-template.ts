import { fillPlaceholders, type Placeholder, type PlaceholderScope, placeholdersIn } from '@qflow/core';

/** `PUT /items/{key} {value}`: how an operation is asked over HTTP. */
export interface RequestTemplate {
  readonly method: string;
  /** With its query. */
  readonly path: string;
  /** Absent: the request has no body. */
  readonly body?: string;
  /** Beside those of the description, with their placeholders. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
}

/** A request of `login` or `setup`. Later requests take fields of its response by the name `as`. */
export interface Step {
  readonly send: RequestTemplate;
  readonly as?: string | undefined;
  /** Statuses and texts that do not fail the step, such as that of a second sign-up. */
  readonly refused?: readonly (number | string)[] | undefined;
}

/** What stands in the placeholders of a template. Null stands for a value that is not there yet. */
export type Filling = Readonly<Record<string, string | number | boolean | null>>;

export interface PlainRequest {
  readonly method: string;
  readonly path: string;
  readonly body?: { readonly type: string; readonly text: string };
}

const methods = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE'];
const requestScope: PlaceholderScope = { form: /^(key|value|expected|uuid|[^.:]+\.[^:]+)$/ };
/** Only the request for a block has `{height}`. In any other it may select a field of GraphQL. */
const fillingScope: PlaceholderScope = { form: new RegExp(`^height$|${requestScope.form.source}`) };
/** These placeholders also count after a dollar, as in the price `${value}`, and a request is sent while they have no value. */
const basic = /^((key|value|expected)(\.base64)?|(write|login)\.[^:]+)$/;
/** Takes misspelt placeholders too, so that they can be reported. `${name}` belongs to a template of the server's. */
const anyScope: PlaceholderScope = { form: /./, notAfter: ['$'] };

/** `value` of `value.base64`. */
const encodedIn = (hole: string): string | undefined => /^(key|value|expected)\.base64$/.exec(hole)?.[1];

const isGraphQl = ({ path, body = '' }: RequestTemplate): boolean =>
  /graphql|"query"\s*:|\b(query|mutation)\b[\w\s]*[({]/i.test(`${path} ${body}`);

/** In GraphQL, `{uuid}` selects a field unless it stands where a value does. */
function counts({ inner, offset }: Placeholder, text: string, inGraphQl = false): boolean {
  if (basic.test(inner)) return true;
  return text[offset - 1] !== '$' && !(inGraphQl && inner === 'uuid' && !/["=:/]\s*$/.test(text.slice(0, offset)));
}

/** A path may begin with a link that an earlier response returned. */
const linkOf = (path: string): Placeholder | undefined =>
  placeholdersIn(path, requestScope).find((one) => one.path !== undefined && one.name !== 'login' && one.offset === 0);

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

/** The placeholders of a template's path and body, such as `key`, known or not. Other braces in GraphQL select fields. */
export function holesOf(template: RequestTemplate): readonly string[] {
  const text = `${template.path} ${template.body ?? ''}`;
  const inGraphQl = isGraphQl(template);
  const known = placeholdersIn(text, requestScope).filter((one) => counts(one, text, inGraphQl));
  const unknown = inGraphQl ? [] : placeholdersIn(text, anyScope).filter(({ inner }) => !requestScope.form.test(inner));
  return [...known, ...unknown].map(({ inner }) => encodedIn(inner) ?? inner);
}

/** The placeholders of a template, with those of its own headers. */
export const allHolesOf = (template?: RequestTemplate): readonly string[] =>
  template === undefined ? [] : [...holesOf(template), ...Object.values(template.headers ?? {}).flatMap(holesIn)];

/** Fills a template in. The look of its body decides on content type and escaping: JSON, a form, or plain text. */
export function requestFor(template: RequestTemplate, filling: Filling): PlainRequest {
  const { method, path, body } = template;
  const fill = (text: string, lookUp: (placeholder: Placeholder) => string): string =>
    fillPlaceholders(text, fillingScope, (one) =>
      basic.test(one.inner) || (one.inner in filling && counts(one, text, isGraphQl(template)))
        ? lookUp(one)
        : undefined,
    );
  const filled = (name: string): Filling[string] => {
    const plain = filling[encodedIn(name) ?? name] ?? (name.startsWith('login.') ? '***' : null);
    return plain === null || encodedIn(name) === undefined ? plain : Buffer.from(String(plain)).toString('base64');
  };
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

/** The placeholders of a header. */
export const holesIn = (text: string): readonly string[] =>
  placeholdersIn(text, requestScope).flatMap((one) => (counts(one, text) ? one.inner : []));

/** The name of the response that a placeholder takes a field of, or an empty text. */
export const sourceOf = (hole: string): string => hole.slice(0, Math.max(0, hole.indexOf('.')));

/** The placeholders that stand for fields of this response, each once. */
export const fieldsIn = (response: string, holes: readonly string[]): readonly string[] =>
  [...new Set(holes)].filter((name) => sourceOf(name) === response);

/** Fills headers in, and leaves out those whose placeholders have no value for this request. */
export function headersFor(headers: Readonly<Record<string, string>>, filling: Filling): Record<string, string> {
  const filled = (text: string): string =>
    fillPlaceholders(text, requestScope, (one) => (counts(one, text) ? String(filling[one.inner]) : undefined));
  return Object.fromEntries(
    Object.entries(headers)
      .filter(([, text]) => holesIn(text).every((hole) => hole in filling))
      .map(([header, text]) => [header, filled(text)]),
  );
}

const endsInsideString = (json: string): boolean => json.replace(/\\./g, '').split('"').length % 2 === 0;

/** A placeholder that the request does not take. `write.PATH` among `known` stands for all fields of that response. */
export function unknownIn(holes: readonly string[], known: readonly string[]): string | null {
  const unknown = holes.find((name) => !known.includes(name.replace(/\..+/, '.PATH')));
  if (unknown === undefined) return null;
  const shown = known.map((name) => `{${name.replace('cookie.PATH', 'cookie.NAME')}}`);
  return `{${unknown}} stands for nothing here; this request takes ${shown.join(' ') || 'no placeholders'}`;
}
