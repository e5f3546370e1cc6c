import type { Answer, Exchange } from './exchange.ts';
import { captured, documentOf, leavesOf } from './fields.ts';
import { type Filling, type PlainRequest, type RequestTemplate, requestFor } from './request-template.ts';
import { transcriptOf } from './responses.ts';

export interface Credentials {
  /** Counts the logins of a session, from 1. */
  readonly number: number;
  readonly filling: Filling;
  readonly headers: Readonly<Record<string, string>>;
}

/** `status` is that of the login's response. */
export type NotSent = Extract<Exchange, { readonly came: 'refusal' }> & { readonly status?: number };

/** The exchange of a request that was not sent for want of credentials. */
const notSent = (why: string, login: Exchange): NotSent => ({
  came: 'refusal',
  why: `the login failed: ${why}`,
  ...(login.came === 'answer' ? { cause: 'status', status: login.status } : { cause: login.cause }),
});

/** One long word with letters and digits that is no date. */
const TOKEN = /^(?!\d{4}-\d\d-\d\d)(?=.*\d)(?=.*[A-Za-z])\S{12,4096}$/;

/** The login that all clients of one cluster share. */
export class Session {
  readonly #request: PlainRequest;
  readonly #placeholders: readonly string[];
  readonly #secrets: Set<string>;
  #current: Credentials | undefined;
  #pending: Promise<Credentials | NotSent> | undefined;

  /** @param secrets receives every credential, for masking */
  constructor(login: RequestTemplate, placeholders: readonly string[], secrets: Set<string>) {
    this.#request = requestFor(login, {});
    this.#placeholders = placeholders;
    this.#secrets = secrets;
  }

  /**
   * The credentials, or why there are none. Concurrent callers wait for one login.
   * @param rejected credentials that got a 401. They stay in use until a login succeeds, since the 401 may be wrong.
   */
  async credentials(
    send: (request: PlainRequest) => Promise<Exchange>,
    rejected?: Credentials,
  ): Promise<Credentials | NotSent> {
    if (this.#current !== undefined && this.#current !== rejected) return this.#current;
    this.#pending ??= send(this.#request)
      .then((response) => this.#accept(response))
      .finally(() => {
        this.#pending = undefined;
      });
    return this.#pending;
  }

  #accept(response: Exchange): Credentials | NotSent {
    if (response.came !== 'answer' || response.status >= 400)
      return notSent(transcriptOf(response, this.#request), response);
    // A server may log its response, with tokens that no request takes.
    for (const [, value] of leavesOf(documentOf(response.text))) {
      if (typeof value === 'string' && TOKEN.test(value)) this.#secrets.add(value);
    }
    const filling = captured(response, this.#placeholders);
    if (typeof filling === 'string')
      return notSent(`its response has nothing for {${filling}}; ${shapeOf(response)}`, response);

    const cookies = (response.cookies ?? []).map((cookie) => cookie.split(';')[0]!);
    const values = [...Object.values(filling), ...cookies.map((cookie) => cookie.slice(cookie.indexOf('=') + 1))];
    for (const value of values) this.#secrets.add(String(value));
    this.#current = {
      number: (this.#current?.number ?? 0) + 1,
      filling,
      headers: cookies.length === 0 ? {} : { cookie: cookies.join('; ') },
    };
    return this.#current;
  }
}

/** Names alone: the values are credentials that no mask knows yet. */
function shapeOf({ status, text }: Answer): string {
  const paths = leavesOf(documentOf(text)).flatMap(([path]) => (path === '' ? [] : path));
  return `it is a ${status} with ${paths.length === 0 ? 'no JSON fields' : `the fields ${paths.slice(0, 12).join(', ')}`}`;
}
