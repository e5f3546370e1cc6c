import type { Outcome } from '@qflow/core';
import type { Cookies } from './cookies.ts';
import { type Answer, ConnectionPool, type Exchange, type ExchangeOptions, exchange } from './exchange.ts';
import { type Asked, askInTurn, type Route, serversInTurn } from './in-turn.ts';
import type { Called } from './leader.ts';
import { redirectOf } from './redirect.ts';
import { type Filling, headersFor, type PlainRequest, type RequestTemplate, requestFor } from './request-template.ts';
import { briefOf, excerpt } from './responses.ts';
import { type Credentials, missingCookieIn, type NotSent, type Place, type SendStep, type Session } from './session.ts';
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
  /** With `***` for the secrets of the session. */
  readonly request: PlainRequest;
  /** The number of the login whose credentials it carried. */
  readonly login?: number | undefined;
  /** The key of the step that failed, and the status of its response. */
  readonly step?: NotSent['step'];
  readonly loginStatus?: number | undefined;
  readonly place?: Place | undefined;
  /** The 401 that led to that login. */
  readonly rejection?: Answer;
}

/** A request and its response, as the history records them. */
export function exchangeOf({
  request,
  login,
  step,
  loginStatus,
  place,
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
    ...(loginStatus !== undefined && { loginStatus, step: step ?? 'login' }),
    ...place,
  };
}

export interface Sender {
  send(template: RequestTemplate, filling: Filling, withinMs: number, hold?: ExchangeOptions['hold']): Promise<Sent>;
  /** Logs in and sets up. The next request tells of a failure. */
  openSession?(withinMs: number): Promise<unknown>;
  close(): void;
}

const MOST_REDIRECTS = 3;

/** Sends the requests of one client: logs in, follows redirects among the servers, and repeats a request once after a 401. */
export function sender({ headers, tls, session, called }: SenderOptions, route: Route): Sender {
  const pool = new ConnectionPool();

  /** A step has no pool, since it may outlive the client that began it. */
  async function follow(template: RequestTemplate, filling: Filling, endMs: number, own: Own): Promise<Asked> {
    const { cookies, pool, hold } = own;
    const stated = {
      ...headersFor(headers, own.ofHeaders ?? filling),
      ...headersFor(template.headers ?? {}, filling),
    };
    const leftMs = (): number => Math.max(1, endMs - performance.now());
    const optionsFor = ({ path }: PlainRequest) => ({
      tls,
      hold,
      ...(pool && { pool }),
      headers: cookies?.addedTo(stated, path) ?? stated,
    });
    let request = requestFor(template, filling);
    let asked = await askInTurn(route, request, leftMs(), optionsFor(request));
    for (let time = 0; asked.answer.came === 'answer'; time++) {
      if (cookies !== undefined) session!.store(cookies, asked.answer, request.path);
      const redirect = redirectOf(asked, request, called(), endpointOf(asked.node));
      if (redirect === null || time === MOST_REDIRECTS || (pool && session?.leadsToLogin(asked.answer))) break;
      const { to: node } = redirect;
      const base = endpointOf(node);
      request = redirect.request;
      const answer: Exchange =
        base === undefined
          ? { came: 'refusal', why: `${node} is down, and was named as the one to ask`, cause: 'refused' }
          : await exchange(new URL('/', base).href, request, leftMs(), optionsFor(request));
      asked = { answer, node };
    }
    return asked;
  }

  const endpointOf = (node: string): string | undefined =>
    route.endpoints()[serversInTurn(route).find(({ name }) => name === node)?.index ?? -1] ?? undefined;

  /** A redirect to the login counts as a 401: it neither acknowledges a write nor shows an item to be missing. */
  function asRejection(answer: Exchange): Exchange {
    if (answer.came !== 'answer' || session?.leadsToLogin(answer) !== true) return answer;
    return { came: 'answer', status: 401, reason: '', text: `(a ${answer.status} to the login at ${answer.location})` };
  }

  const stepsWithin =
    (withinMs: number): SendStep =>
    async (step, values, cookies, setupMs) => {
      // The description's headers take the `{key}`, `{value}` and `{uuid}` of an item, and a step is none.
      const { key, value, uuid, ...ofHeaders } = values;
      const { answer } = await follow(step, values, performance.now() + (setupMs ?? withinMs), { cookies, ofHeaders });
      return setupMs === undefined ? answer : asRejection(answer);
    };

  async function sendInSession(session: Session, { template, filling, withinMs, hold }: Sending): Promise<Sent> {
    const endMs = performance.now() + withinMs;
    const credentialsBy = (rejected?: Credentials) =>
      inTime(session.credentials(stepsWithin(withinMs), rejected), endMs);
    const unsent = (answer: Exchange, more = {}): Sent => ({
      request: requestFor(template, filling),
      answer,
      node: serversInTurn(route)[0]!.name,
      ...more,
    });

    async function sendWith(credentials: Credentials | NotSent): Promise<Sent> {
      if ('came' in credentials)
        return unsent(credentials, {
          step: credentials.step,
          loginStatus: credentials.status,
          place: credentials.place,
        });
      const ofSession = session.fillingOf(credentials);
      const missing = missingCookieIn(template, ofSession);
      if (missing !== undefined) return unsent(missing, { place: missing.place });
      const { answer, node } = await follow(template, { ...filling, ...ofSession }, endMs, {
        cookies: credentials.cookies,
        pool,
        hold,
      });
      const request = requestFor(template, { ...filling, ...session.masked(ofSession) });
      return { request, answer: asRejection(answer), node, login: credentials.number };
    }

    const credentials = session.ready ?? (await credentialsBy());
    const first = await sendWith(credentials);
    const { answer } = first;
    // The server of a held request is shutting down, and has responded.
    if (
      'came' in credentials ||
      answer.came !== 'answer' ||
      answer.status !== 401 ||
      hold !== undefined ||
      !session.hasLogin
    )
      return first;
    const renewed = await credentialsBy(credentials);
    const second = await sendWith(renewed);
    return 'came' in renewed
      ? { ...first, ...second, request: first.request, node: first.node, rejection: answer }
      : second;
  }

  return {
    send: async (template, filling, withinMs, hold) =>
      session === undefined
        ? {
            request: requestFor(template, filling),
            ...(await follow(template, filling, performance.now() + withinMs, { pool, hold })),
          }
        : sendInSession(session, { template, filling, withinMs, hold }),
    openSession: async (withinMs) => session?.credentials(stepsWithin(withinMs)),
    close: () => pool.close(),
  };
}

interface Sending {
  readonly template: RequestTemplate;
  readonly filling: Filling;
  readonly withinMs: number;
  readonly hold: ExchangeOptions['hold'];
}

interface Own extends Pick<ExchangeOptions, 'pool' | 'hold'> {
  readonly cookies?: Cookies;
  readonly ofHeaders?: Filling;
}

/** The steps go on after a request has stopped waiting for them, so that the next one finds them done. */
function inTime(credentials: Promise<Credentials | NotSent>, endMs: number): Promise<Credentials | NotSent> {
  return new Promise((resolve, reject) => {
    const late: NotSent = {
      came: 'refusal',
      step: 'login',
      why: 'the login or the set-up has not ended',
      cause: 'timeout',
    };
    const timer = setTimeout(resolve, Math.max(1, endMs - performance.now()), late);
    credentials.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}
