import type { Outcome } from '@qflow/core';
import { type Answer, ConnectionPool, type Exchange, type ExchangeOptions, exchange } from './exchange.ts';
import { type Asked, askInTurn, type Route, serversInTurn } from './in-turn.ts';
import type { Called } from './leader.ts';
import { redirectOf } from './redirect.ts';
import { type Filling, headersFor, type PlainRequest, type RequestTemplate, requestFor } from './request-template.ts';
import { briefOf, excerpt } from './responses.ts';
import type { Credentials, NotSent, Session } from './session.ts';
import type { Tls } from './tls.ts';

export interface SenderOptions {
  /** With their placeholders. */
  readonly headers: Readonly<Record<string, string>>;
  readonly tls?: Tls | undefined;
  readonly session?: Session | undefined;
  /** How nodes are called where one sends a client to another. */
  called(): readonly Called[];
}

export interface Sent extends Asked {
  /** With `***` for the fields of the login. */
  readonly request: PlainRequest;
  /** The number of the login whose credentials it carried. */
  readonly login?: number | undefined;
  /** The status of a login that failed. */
  readonly loginStatus?: number | undefined;
  /** The 401 that led to that login. */
  readonly rejection?: Answer;
}

/** A request and its response, as the history records them. */
export function exchangeOf({
  request,
  login,
  loginStatus,
  rejection,
  ...sent
}: Sent): NonNullable<Outcome['exchange']> {
  const answer = rejection ?? sent.answer;
  return {
    request: `${request.method} ${request.path} ${excerpt(request.body?.text ?? '')}`.trim(),
    ...(answer.came === 'answer'
      ? { response: briefOf(answer), status: answer.status }
      : { response: answer.why, isSent: answer.came !== 'refusal' }),
    ...(login !== undefined && { login }),
    ...(loginStatus !== undefined && { loginStatus }),
  };
}

export interface Sender {
  send(template: RequestTemplate, filling: Filling, withinMs: number, hold?: ExchangeOptions['hold']): Promise<Sent>;
  close(): void;
}

const MOST_REDIRECTS = 3;

/** Sends the requests of one client: logs in, follows redirects among the servers, and repeats a request once after a 401. */
export function sender({ headers, tls, session, called }: SenderOptions, route: Route): Sender {
  const pool = new ConnectionPool();

  async function follow(request: PlainRequest, leftMs: () => number, own: ExchangeOptions): Promise<Asked> {
    const options = { ...own, tls, pool };
    let asked = await askInTurn(route, request, leftMs(), options);
    for (let time = 0; time < MOST_REDIRECTS; time++) {
      const redirect = redirectOf(asked, request, called(), endpointOf(asked.node));
      if (redirect === null) break;
      const { to: node } = redirect;
      const base = endpointOf(node);
      const answer: Exchange =
        base === undefined
          ? { came: 'refusal', why: `${node} is down, and was named as the one to ask`, cause: 'refused' }
          : await exchange(new URL('/', base).href, redirect.request, leftMs(), options);
      asked = { answer, node };
    }
    return asked;
  }

  const endpointOf = (node: string): string | undefined =>
    route.endpoints()[serversInTurn(route).find(({ name }) => name === node)?.index ?? -1] ?? undefined;

  return {
    async send(template, filling, withinMs, hold) {
      const endMs = performance.now() + withinMs;
      const leftMs = (): number => Math.max(1, endMs - performance.now());
      const logIn = async (login: PlainRequest) =>
        (await follow(login, leftMs, { headers: headersFor(headers, {}) })).answer;
      const request = requestFor(template, filling);
      const sendWith = async (credentials?: Credentials | NotSent): Promise<Sent> => {
        if (credentials !== undefined && 'came' in credentials) {
          return { request, answer: credentials, node: serversInTurn(route)[0]!.name, loginStatus: credentials.status };
        }
        const whole = { ...filling, ...credentials?.filling };
        const options = { hold, headers: { ...credentials?.headers, ...headersFor(headers, whole) } };
        return { request, ...(await follow(requestFor(template, whole), leftMs, options)), login: credentials?.number };
      };
      const credentials = await session?.credentials(logIn);
      const first = await sendWith(credentials);
      const { answer } = first;
      // The server of a held request is shutting down, and has responded.
      const isFinal = answer.came !== 'answer' || answer.status !== 401 || hold !== undefined;
      if (credentials === undefined || 'came' in credentials || isFinal) return first;
      const renewed = await session!.credentials(logIn, credentials);
      const second = await sendWith(renewed);
      return 'came' in renewed ? { ...second, node: first.node, login: first.login, rejection: answer } : second;
    },
    close: () => pool.close(),
  };
}
