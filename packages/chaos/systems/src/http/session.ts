import { isCredential } from '@qflow/host/secrets';
import { Cookies } from './cookies.ts';
import type { Answer, Exchange } from './exchange.ts';
import { captured, documentOf, inputsOf, leavesOf } from './fields.ts';
import { isRefusal } from './refusals.ts';
import {
  type Filling,
  fieldsIn,
  holesOf,
  type RequestTemplate,
  requestFor,
  type Step,
  sourceOf,
} from './request-template.ts';
import { briefOf, transcriptOf } from './responses.ts';

export interface Credentials {
  /** Counts the logins of a session, from 1. */
  readonly number: number;
  /** The fields of the login's steps. */
  readonly fields: Filling;
  readonly cookies: Cookies;
}

/** `status` is that of the response to the step that failed. */
export type NotSent = Extract<Exchange, { readonly came: 'refusal' }> & {
  readonly step: 'login' | 'setup';
  readonly status?: number;
  readonly place?: Place;
};

/** The key of a step that failed, as in `setup.1`, and the placeholder that has no value. */
export interface Place {
  readonly setting?: string;
  readonly unfilled?: string;
}

type Unsent = Extract<Exchange, { readonly came: 'refusal' }> & { readonly place: Place };

/** Sends a step with these values and cookies. Without a timeout it has that of any request. */
export type SendStep = (
  template: RequestTemplate,
  filling: Filling,
  cookies: Cookies,
  withinMs?: number,
) => Promise<Exchange>;

export interface SessionOptions {
  readonly login: readonly Step[];
  readonly setup: readonly Step[];
  /** The placeholders of all requests. */
  readonly wanted: readonly string[];
  /** The values that are there before any step: `{key}`, `{value}` and `{uuid}` for the steps. */
  readonly own: Filling;
  /** The last line that `before` has printed. */
  printed(): string;
  /** Receives every credential, for masking. */
  readonly secrets: Set<string>;
  onStep?(key: NotSent['step'], text: string): void;
}

/** One long word with letters and digits that is no date. */
const TOKEN = /^(?!\d{4}-\d\d-\d\d)(?=.*\d)(?=.*[A-Za-z])\S{12,4096}$/;
/** A mask for a shorter value, such as an id or a language, would spoil other text. */
const shortestSecret = { ofLogin: 4, ofCookie: 8 };
/** A server may renew a cookie with each response. */
const MOST_SECRETS = 1_000;
/** A step of the set-up may build something large. It runs before any fault, and once. */
const SETUP_WITHIN_MS = 60_000;

/** The login, the set-up and the cookies that all clients of one cluster share. */
export class Session {
  readonly #options: SessionOptions;
  #current: Credentials | undefined;
  #pending: Promise<Credentials | NotSent> | undefined;
  /** The fields of `before` and of the set-up. */
  #fields: Filling = {};
  readonly #nonBooleans = new Set<string>();
  #setUp = 0;
  /** A step that took effect and lacks a field. A second attempt would hide that behind "exists already". */
  #mistake: NotSent | undefined;

  constructor(options: SessionOptions) {
    this.#options = options;
  }

  get hasLogin(): boolean {
    return this.#options.login.length > 0;
  }

  /** The credentials where the session is ready, at once. */
  get ready(): Credentials | undefined {
    return this.#setUp === this.#options.setup.length ? this.#current : undefined;
  }

  /**
   * Logs in and sets up, as far as that is needed. Concurrent callers share one attempt.
   * @param rejected credentials that got a 401. They stay in use until a login succeeds, since the 401 may be wrong.
   */
  async credentials(send: SendStep, rejected?: Credentials): Promise<Credentials | NotSent> {
    if (this.ready !== undefined && this.ready !== rejected) return this.ready;
    this.#pending ??= this.#prepared(send, rejected).finally(() => {
      this.#pending = undefined;
    });
    return this.#pending;
  }

  /** The values that a request takes from the session. */
  fillingOf({ fields, cookies }: Credentials): Filling {
    const hasCookies = this.#options.wanted.some((hole) => sourceOf(hole) === 'cookie');
    return { ...this.#fields, ...fields, ...(hasCookies && cookies.filling()) };
  }

  /** The same for display. */
  masked(filling: Filling): Filling {
    const isSecret = (name: string): boolean =>
      sourceOf(name) === 'cookie' || this.#options.secrets.has(String(filling[name]));
    return Object.fromEntries(Object.keys(filling).map((name) => [name, isSecret(name) ? '***' : filling[name]!]));
  }

  /** Whether a response sends its client to the login, which is how a site with forms says 401. */
  leadsToLogin({ status, location }: Answer): boolean {
    if (location === undefined || status < 301 || status > 303 || !URL.canParse(location, 'http://server.invalid'))
      return false;
    const pathOf = (url: string): string => new URL(url, 'http://server.invalid').pathname.replace(/\/$/, '');
    // An earlier step may fetch any page for its cookies.
    const { login } = this.#options;
    const forms = login.filter(
      ({ send, as }) => send.method !== 'GET' || (as !== undefined && /log.?[io]n|sign.?in/i.test(send.path)),
    );
    return forms.some(({ send }) => pathOf(send.path) !== '' && pathOf(send.path) === pathOf(location));
  }

  /** Takes the cookies of the response to a request for this path. */
  store(cookies: Cookies, { cookies: lines = [] }: Answer, path: string): void {
    const { secrets } = this.#options;
    const isOfLogin = cookies !== this.#current?.cookies;
    for (const value of cookies.store(lines, path)) {
      const shortest = isOfLogin ? shortestSecret.ofLogin : shortestSecret.ofCookie;
      if (value.length >= shortest && (isOfLogin || secrets.size < MOST_SECRETS)) secrets.add(value);
    }
  }

  async #prepared(send: SendStep, rejected: Credentials | undefined): Promise<Credentials | NotSent> {
    const { setup, wanted, secrets } = this.#options;
    if (this.#mistake !== undefined) return this.#mistake;
    const failure = this.#current === undefined || this.#current === rejected ? await this.#logIn(send) : undefined;
    if (failure !== undefined) return failure;
    const credentials = this.#current!;
    for (; this.#setUp < setup.length; this.#setUp++) {
      const step = setup[this.#setUp]!;
      const response = await this.#sent(step, credentials, (template, filling, cookies) =>
        send(template, filling, cookies, SETUP_WITHIN_MS),
      );
      this.#options.onStep?.(
        'setup',
        `${lineOf(step)} → ${response.came === 'answer' ? briefOf(response) : response.why}`,
      );
      const { fields, problem, ...place } = fieldsOf(step, response, wanted);
      if (problem !== undefined) {
        const setting = `setup.${this.#setUp}`;
        const failed = notSent('setup', `${setting} failed: ${problem}`, response, { setting, ...place });
        if (place.unfilled !== undefined && step.send.method !== 'GET') this.#mistake = failed;
        return failed;
      }
      for (const [name, value] of Object.entries(fields))
        if (typeof value !== 'boolean' && isCredential(name, String(value))) secrets.add(String(value));
      this.#fields = { ...this.#fields, ...fields };
    }
    return credentials;
  }

  async #logIn(send: SendStep): Promise<NotSent | undefined> {
    const { login, wanted, printed, secrets } = this.#options;
    const keep = (fields: Filling): Filling => {
      for (const value of Object.values(fields))
        if (typeof value !== 'boolean' && `${value}`.length >= shortestSecret.ofLogin) secrets.add(`${value}`);
      return fields;
    };
    const output: Answer = { came: 'answer', status: 200, reason: '', text: printed() };
    const ofBefore = captured(output, fieldsIn('before', wanted));
    if (typeof ofBefore === 'string')
      return notSent(
        'setup',
        `the last line that "before" prints has nothing for {${ofBefore}}; it has ${namesIn(output)}`,
        output,
        { setting: 'before', unfilled: ofBefore },
      );
    this.#fields = { ...this.#fields, ...keep(ofBefore) };

    const number = (this.#current?.number ?? 0) + 1;
    let credentials: Credentials = { number, fields: {}, cookies: this.#current?.cookies.copy() ?? new Cookies() };
    for (const step of login) {
      const response = await this.#sent(step, credentials, send);
      this.#options.onStep?.(
        'login',
        `${lineOf(step)} → ${response.came === 'answer' ? `${response.status} with ${namesIn(response)}` : response.why}`,
      );
      // A server may log its response, with tokens that no request takes.
      for (const [, value] of response.came === 'answer' && response.status < 400
        ? leavesOf(documentOf(response.text))
        : []) {
        if (typeof value === 'string' && TOKEN.test(value)) secrets.add(value);
      }
      const found = [step, ...(step === login.at(-1) ? [{ ...step, as: 'login' }] : [])].map((one) =>
        fieldsOf(one, response, wanted, this.#nonBooleans),
      );
      const { fields, problem, ...place } = found.find((one) => one.problem !== undefined) ?? found[0]!;
      if (problem !== undefined)
        return notSent('login', `the login failed: ${problem}`, response, {
          setting: `login.${login.indexOf(step)}`,
          ...place,
        });
      credentials = {
        ...credentials,
        fields: Object.assign({}, credentials.fields, ...found.map((one) => keep(one.fields))),
      };
    }
    this.#current = credentials;
    return undefined;
  }

  async #sent({ send: template }: Step, credentials: Credentials, send: SendStep): Promise<Exchange> {
    const filling = { ...this.#options.own, ...this.fillingOf(credentials) };
    return missingCookieIn(template, filling) ?? send(template, filling, credentials.cookies);
  }
}

/** Why a request cannot be filled in: it names a cookie that no response has set. */
export function missingCookieIn(template: RequestTemplate, filling: Filling): Unsent | undefined {
  const missing = fieldsIn('cookie', holesOf(template)).find((hole) => !(hole in filling));
  const known = fieldsIn('cookie', Object.keys(filling)).map((hole) => `{${hole}}`);
  const why = `no response has set {${missing}}; there ${known.length === 0 ? 'is no cookie' : `are ${known.join(' ')}`}`;
  return missing === undefined ? undefined : { came: 'refusal', why, cause: 'other', place: { unfilled: missing } };
}

/** Without its body, which may hold a password. */
const lineOf = ({ send }: Step): string => `${send.method} ${send.path}`;

const notSent = (step: NotSent['step'], why: string, response: Exchange | Unsent, place: Place): NotSent => ({
  came: 'refusal',
  step,
  why,
  place: { ...place, ...('place' in response && response.place) },
  ...(response.came === 'answer' ? { cause: 'status', status: response.status } : { cause: response.cause }),
});

/** The wanted fields of a step's response, or why there are none. */
function fieldsOf(
  { send, as, refused }: Step,
  response: Exchange,
  wanted: readonly string[],
  nonBooleans?: Set<string>,
): { readonly fields: Filling; readonly problem?: string; readonly unfilled?: string } {
  // The path as it is written: its values may be secrets.
  if (response.came !== 'answer' || (response.status >= 400 && !isRefusal(response, refused)))
    return { fields: {}, problem: transcriptOf(response, requestFor(send, {})) };
  const fields = captured(response, as === undefined ? [] : fieldsIn(as, wanted), nonBooleans);
  return typeof fields === 'string'
    ? {
        fields: {},
        unfilled: fields,
        problem: `its response has nothing for {${fields}}; it is a ${response.status} with ${namesIn(response)}`,
      }
    : { fields };
}

/** Names alone: the values are credentials that no mask knows yet. */
function namesIn({ text }: Answer): string {
  const document = documentOf(text);
  const paths =
    typeof document === 'string' ? [...inputsOf(document).keys()] : leavesOf(document).flatMap(([path]) => path || []);
  return paths.length === 0 ? 'no fields' : `the fields ${paths.slice(0, 12).join(', ')}`;
}
