import { CALL_PATH, type Call } from '@qflow/adapters';
import { excerptOf, looksRandom } from '@qflow/host/secrets';
import { type HttpRequest, jsonIn } from '../../instruments/http/message.ts';
import { isQuery, withoutIds } from './endpoint-names.ts';

// A plan knows an invocation only through the functions of this file.

/** One call of an entry, with all that a sandbox needs to repeat it. */
export interface Invocation extends HttpRequest, Omit<Partial<Call>, 'kind'> {
  readonly kind: 'request' | Call['kind'];
  /** Nobody has named this function as an entry. Its caller may hold a lock or a transaction. */
  readonly isGuessed?: boolean;
  /** Of a copy that stands for another actor: the way in which it differs from its original. */
  readonly actor?: 'by another user' | 'with fresh values';
  /** The tests may have made its server or its handler themselves, so it is an entry only if it calls a store. */
  readonly mayBeStandIn?: boolean;
}

/** Whether it only returns or raises. Nobody reads the value of a task, and that of a function may be anything. */
export const lacksResponse = ({ kind }: Pick<Partial<Invocation>, 'kind'>): boolean =>
  kind === 'task' || kind === 'command' || kind === 'function';

/** A login or a registration. */
export const isSignIn = (invocation: Invocation): boolean =>
  !isQuery(invocation) && /pass(word|phrase)|pwd/i.test(invocation.body.toString('latin1', 0, 4_096));

/** Whether the pause before one invocation can serve that of another test. */
export const canBorrow = (owner: Invocation, donor: Invocation, hasDjango = false): boolean =>
  donor.kind === 'request' ? owner.kind === 'request' || hasDjango : donor.address !== undefined;

/** The invocation as a finding shows it. */
export const excerptOfInvocation = (invocation: HttpRequest & Partial<Invocation>): string => {
  const { kind = 'request', name = '', actor } = invocation;
  const shown = kind === 'request' || kind === 'handler' ? invocation : { ...invocation, method: kind, url: name };
  return `${excerptOf(shown)}${actor ? ` (${actor})` : ''}`;
};

/** A call gets an address, so that it takes its arguments from the body. */
export const withAddress = (invocation: Invocation): Invocation =>
  invocation.address === undefined
    ? invocation
    : { ...invocation, url: CALL_PATH + encodeURIComponent(invocation.address) };

export const overHttp = (request: HttpRequest): Invocation => ({ kind: 'request', ...request });

/** Whether the same caller asks for the same thing twice. */
export const isRepeat = (one: Invocation, other: Invocation): boolean =>
  one.name === other.name &&
  one.method === other.method &&
  one.url === other.url &&
  one.body.equals(other.body) &&
  one.headers.authorization === other.headers.authorization &&
  one.headers.cookie === other.headers.cookie;

/** Whether callers also use this form for queries, as they do with POST. */
export const mayOnlyQuery = (invocation: Invocation): boolean =>
  invocation.method === 'POST' && !lacksResponse(invocation);

export const fieldsOf = ({ body }: Pick<Invocation, 'body'>): Readonly<Record<string, unknown>> =>
  jsonIn(body) ?? Object.fromEntries(new URLSearchParams(body.toString('latin1')));

/** The masked input, without the ids and the random words that differ between runs. */
export const steadyInputOf = (invocation: Invocation): string =>
  excerptOf({ ...invocation, url: withoutIds(invocation.url) + (/\?.*/.exec(invocation.url) ?? '') })
    .replace(/(?<=ids?"?[:=] ?)[^,&}]*/gi, '')
    .replace(/[\w-]*…|[\w-]{8,}/g, (word) => (/[\d…]/.test(word) || looksRandom(word) ? '' : word));

export const addressOfRead = ({ url, headers, body, name }: HttpRequest & Partial<Invocation>): string =>
  `${name ? `${name} ` : ''}${url} ${headers.authorization} ${headers.cookie} ${body}`;
