import { excerptOf, looksRandom } from '@qflow/host/secrets';
import { type HttpRequest, jsonIn } from '../recording/message.ts';
import { withoutIds } from './endpoint-names.ts';

// A plan knows an invocation only through the functions of this file. So a further kind, such as a task, changes no plan.

/** One call of an entry, with all that a sandbox needs to repeat it. */
export type Invocation = { readonly kind: 'request' } & HttpRequest;

export const overHttp = (request: HttpRequest): Invocation => ({ kind: 'request', ...request });

/** Whether the same caller asks for the same thing twice. */
export const isRepeat = (one: Invocation, other: Invocation): boolean =>
  one.method === other.method &&
  one.url === other.url &&
  one.body.equals(other.body) &&
  one.headers.authorization === other.headers.authorization &&
  one.headers.cookie === other.headers.cookie;

/** Whether callers also use this form for queries, as they do with POST. */
export const mayOnlyQuery = ({ method }: Invocation): boolean => method === 'POST';

export const fieldsOf = ({ body }: Pick<Invocation, 'body'>): Readonly<Record<string, unknown>> =>
  jsonIn(body) ?? Object.fromEntries(new URLSearchParams(body.toString('latin1')));

/** The masked input, without the ids and the random words that differ between runs. */
export const steadyInputOf = (invocation: Invocation): string =>
  excerptOf({ ...invocation, url: withoutIds(invocation.url) + (/\?.*/.exec(invocation.url) ?? '') })
    .replace(/(?<=ids?"?[:=] ?)[^,&}]*/gi, '')
    .replace(/[\w-]*…|[\w-]{8,}/g, (word) => (/[\d…]/.test(word) || looksRandom(word) ? '' : word));

export const addressOfRead = ({ url, headers, body }: HttpRequest): string =>
  `${url} ${headers.authorization} ${headers.cookie} ${body}`;
