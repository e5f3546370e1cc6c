import { ConnectionPool, type Exchange, type ExchangeOptions, exchange } from './exchange.ts';
import { type Asked, askInTurn, type Route, serversInTurn } from './in-turn.ts';
import type { Called } from './leader.ts';
import { redirectOf } from './redirect.ts';
import { type Filling, headersFor, type PlainRequest, type RequestTemplate, requestFor } from './request-template.ts';
import type { Session } from './session.ts';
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
      for (let isRepeat = false; ; isRepeat = true) {
        const credentials = await session?.credentials(logIn);
        if (credentials !== undefined && 'came' in credentials) {
          return { request, answer: credentials, node: serversInTurn(route)[0]!.name };
        }
        const whole = { ...filling, ...credentials?.filling };
        const options = { hold, headers: { ...credentials?.headers, ...headersFor(headers, whole) } };
        const { answer, node } = await follow(requestFor(template, whole), leftMs, options);
        if (credentials === undefined || answer.came !== 'answer' || answer.status !== 401)
          return { request, answer, node };
        session?.expire(credentials);
        // The server of a held request is shutting down, and has responded.
        if (isRepeat || hold !== undefined) return { request, answer, node };
      }
    },
    close: () => pool.close(),
  };
}
