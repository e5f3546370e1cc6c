import type { HttpWrite } from '@qflow/core';

const MAX_FIELDS = 100;

/** A write, with the values of its response that may identify its result, by their path. */
export interface Exchange {
  readonly request: string;
  readonly values: ReadonlyMap<string, string>;
}

const namesId = (path: string): boolean => /(^|[._-])(uu)?id$/i.test(path) || /[a-z]I[dD]$/.test(path);
export const isOwnId = (path: string): boolean => /^(data\.)?_?(uu)?id$/i.test(path);
/** These differ between two responses about one result. */
const ofResponse = /(request|trace|correlation|span)[_-]?id$|nonce|signature|etag/i;
/** But `payment_request_id` may be the id of a result. A plain `request_id` may only echo a header, which its retry has too. */
const mayBeOfResult = /(?<=[a-z])(?<!(^|[._-])(x|client|http))[_-]?request[_-]?id$/i;
const timeOrAmount = /^(\d{4}-\d\d-\d\d([T ]|$)|\d\d:\d\d|[12]\d{9}(\d{3})?$|-?\d+\.\d+$|[\d.]+m?s$)/;
const isInteger = (value: string): boolean => /^-?\d{1,9}$/.test(value);

function leavesOf(value: unknown, path: string): (readonly [string, string])[] {
  if (typeof value === 'string' || typeof value === 'number') return [[path, String(value)]];
  return Object.entries(value ?? {}).flatMap(([name, part]) => leavesOf(part, path ? `${path}.${name}` : name));
}

/** Of JSON, also where it is clipped, of XML, of a form, or of plain text. */
export function fieldsOf(response: string): (readonly [string, string])[] {
  try {
    // A double would round a long id.
    return leavesOf(JSON.parse(response.replace(/(":\s*)(\d{16,})(?=\s*[,}])/g, '$1"$2"')), '');
  } catch {
    const pairs = [...response.matchAll(/\b(\w+)(?:"\s*:\s*"?|>|="?)([^\s"<&,{}[\]]+)/g)];
    return pairs.length === 0 ? [['', response.trim()]] : pairs.map(([, name, value], at) => [`${at}.${name}`, value!]);
  }
}

/** Two counters often agree by chance, so a small number is an echo only behind its own name. */
function isEcho(path: string, value: string, { target, request }: HttpWrite): boolean {
  const sent = `${target} ${request}`;
  if (!isInteger(value))
    return sent.includes(value) || sent.includes(encodeURIComponent(Buffer.from(value).toString()));
  const name = /[a-z]*$/i.exec(path.replace(/[._-]?id$/i, ''))![0];
  return new RegExp(`${isOwnId(path) ? '(\\bid\\W+|/)' : `${name}s?(\\W*_?id)?\\W+`}${value}\\b`, 'i').test(sent);
}

/** Whether the response has the id at the end of the path, as after `POST /v1/customers/ID`. A clipped one has its own id first. */
export function isUpdate({ target, response }: HttpWrite): boolean {
  const [, id] = fieldsOf(response).find(([path]) => isOwnId(path.replace(/^0\./, ''))) ?? [];
  return target.split('?')[0]!.endsWith(`/${id}`);
}

/** @param isIssued whether the service has generated this id before */
export function exchangeOf(write: HttpWrite, isIssued: (id: string) => boolean): Exchange {
  const request = `${write.target} ${write.request}`;
  const all = fieldsOf(write.response);
  const fields = all
    .filter(([path, value]) => !ofResponse.test(path) && (namesId(path) || !timeOrAmount.test(value)))
    .slice(0, MAX_FIELDS);
  const [, id] = fields.find(([path]) => isOwnId(path)) ?? [];
  // An update returns its resource. The same state twice shows that the second one has changed nothing.
  if (id && write.target.split(/[/?]/).includes(id) && (write.method === 'PATCH' || isIssued(id)))
    return { request, values: new Map([['id', `${fields.join()} ${request}`]]) };
  const values = [...fields, ...all.filter(([path]) => mayBeOfResult.test(path))].filter(
    ([path, value]) => (namesId(path) || /^(?=.*\d|.{16})\S+$/.test(value)) && !isEcho(path, value, write),
  );
  return { request, values: new Map(values) };
}

/** Whether an equal request has had the same generated ids. @param earlier the writes of the same shape */
export function isRepetition({ request, values }: Exchange, earlier: readonly Exchange[]): boolean {
  const equal = earlier.filter((one) => one.request === request);
  if (equal.length === 0) return false;
  const othersAt = (path: string) =>
    earlier.flatMap((one) => (one.request === request ? [] : (one.values.get(path) ?? [])));
  // A value that another request has got too is a constant.
  const own = [...values].filter(([path, value]) => !othersAt(path).includes(value));
  const ids = [
    own.filter(([path]) => isOwnId(path)),
    own.filter(
      ([path, value]) =>
        !mayBeOfResult.test(path) &&
        (namesId(path) || (!isInteger(value) && (othersAt(path).length > 0 || /(?=[a-z]*\d)[a-z\d]{12}/i.test(value)))),
    ),
    // Any other number may be an amount, unless it counts up.
    own.filter(([path, value]) => isInteger(value) && othersAt(path).includes(String(Number(value) - 1))),
    own.filter(([path]) => mayBeOfResult.test(path)),
  ].find((found) => found.length > 0);
  return ids !== undefined && equal.some((one) => ids.every(([path, value]) => one.values.get(path) === value));
}
